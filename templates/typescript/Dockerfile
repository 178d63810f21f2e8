# node_modules/hawser/docs/operating/one-machine.md says how to run this image.

FROM node:26-slim AS build
WORKDIR /app
COPY package.json package-lock.json ./
COPY vendor vendor
RUN npm ci
COPY . .
RUN npm run build && npm prune --omit=dev && mkdir /state

FROM node:26-slim
COPY --from=build /app/package.json /app/package.json
COPY --from=build /app/node_modules /app/node_modules
COPY --from=build /app/dist /app/dist
# A new volume gets the owner of this directory. The user has a number, so that Kubernetes can see that it is not root.
COPY --from=build --chown=1000:1000 /state /state
USER 1000:1000
WORKDIR /state
VOLUME /state
ENV HTTP_ADDRESS=http://0.0.0.0
ENV PORT=8080
EXPOSE 8080
HEALTHCHECK --start-period=1m CMD ["node", "-e", "fetch('http://127.0.0.1:7001/healthz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
ENTRYPOINT ["node", "/app/dist/server.js"]
