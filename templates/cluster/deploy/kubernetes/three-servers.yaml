# Three servers with their log in etcd, and their snapshots on volumes.
# node_modules/hawser/docs/operating/kubernetes.md has the steps.

apiVersion: v1
kind: Service
metadata: { name: my-service }
spec:
  selector: { app: my-service }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Gives each server a name, also while it is not ready.
apiVersion: v1
kind: Service
metadata: { name: my-service-members }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: my-service }
  ports:
    - { name: admin, port: 7001 }
    - { name: members, port: 7000 }
    - { name: snapshots, port: 7100 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: my-service }
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app: my-service }
---
# The port http has no TLS and believes X-Forwarded-For, so only the proxy may reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: my-service }
spec:
  podSelector:
    matchLabels: { app: my-service }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: http }]
      from:
        - namespaceSelector:
            matchLabels: { my-service-proxy: "true" }
    - ports: [{ port: admin }]
    - ports: [{ port: members }, { port: snapshots }]
      from:
        - podSelector:
            matchLabels: { app: my-service }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: my-service }
spec:
  serviceName: my-service-members
  replicas: 3
  # A member that is not ready must not keep the others from starting.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app: my-service }
  template:
    metadata:
      labels: { app: my-service }
    spec:
      # A clean shutdown stores a snapshot.
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: my-service }
      containers:
        - name: server
          image: my-service:0.1.0
          envFrom:
            # BACKUP_TO with its key and credentials, and CREATE_UNTIL for the very first start.
            - secretRef: { name: my-service-settings }
          env:
            # Lost data is restored from BACKUP_TO, and never results in an empty service.
            - { name: AUTO_RESTORE, value: "1" }
            - { name: MUST_EXIST, value: "1" }
            # The archive's owner comes from where the pod runs, so a copy of this file and the secrets cannot take it over.
            - name: OWNER_CLUSTER
              valueFrom: { configMapKeyRef: { name: my-service-cluster, key: id } }
            - name: OWNER_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: OWNER_APP
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } }
            - { name: BACKUP_OWNER, value: "$(OWNER_NAMESPACE)/$(OWNER_APP)@$(OWNER_CLUSTER)" }
            # An ingress or a gateway does TLS.
            - { name: HTTP_PROXIES, value: "1" }
            - { name: HTTP_USERS, value: /etc/my-service/users }
            - { name: CALLER_CLAIMS, value: /etc/my-service/claims.json }
            - { name: ADMIN_ADDRESS, value: "https://0.0.0.0:7001" }
            - { name: ADMIN_CERT, value: /etc/my-service/admin.pem }
            - { name: ADMIN_KEY, value: /etc/my-service/admin-key.pem }
            # Lets the command hawser in a pod trust that certificate.
            - { name: NODE_EXTRA_CA_CERTS, value: /etc/my-service/admin.pem }
            - { name: HAWSER_ADMIN_TOKEN_FILE, value: /etc/my-service/admin-token }
            - { name: HAWSER_OPERATOR_TOKEN_FILE, value: /etc/my-service/operator-token }
            - { name: NODE_OPTIONS, value: --max-old-space-size=1024 }
            # A release needs the snapshot of the stop before it. Keep this well below terminationGracePeriodSeconds.
            - { name: STOP_SNAPSHOT_TIMEOUT_MS, value: "60000" }
            - { name: SHUTDOWN_DELAY_MS, value: "10000" }
            - { name: ADDRESS, value: "tcp://0.0.0.0:7000" }
            - { name: CURVE_KEYS, value: /etc/my-service/server.key }
            - name: MEMBER
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: MEMBERS
              value: >-
                my-service-0=tcp://my-service-0.my-service-members:7000,
                my-service-1=tcp://my-service-1.my-service-members:7000,
                my-service-2=tcp://my-service-2.my-service-members:7000
            - { name: ETCD, value: "https://etcd-0.etcd:2379,https://etcd-1.etcd:2379,https://etcd-2.etcd:2379" }
            - { name: ETCD_CA, value: /etc/my-service/etcd-ca.pem }
            - { name: ETCD_CERT, value: /etc/my-service/etcd.pem }
            - { name: ETCD_KEY, value: /etc/my-service/etcd-key.pem }
            # etcd takes snapshots only up to 64 MiB. A member that lacks one fetches it from another member.
            - { name: SNAPSHOTS, value: /state/snapshots }
            - { name: SNAPSHOTS_ADDRESS, value: "https://$(MEMBER).my-service-members:7100" }
            - { name: SNAPSHOTS_LISTEN, value: "https://0.0.0.0:7100" }
            - { name: SNAPSHOTS_IN_ETCD, value: "false" }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: admin, containerPort: 7001 }
            - { name: members, containerPort: 7000 }
            - { name: snapshots, containerPort: 7100 }
          startupProbe:
            httpGet: { path: /healthz, port: admin, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: { path: /healthz, port: admin, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: admin, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /etc/my-service, readOnly: true }
            # Backups pass through this folder.
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
      volumes:
        # 288 is the mode 0440.
        - { name: secrets, secret: { secretName: my-service, defaultMode: 288 } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
