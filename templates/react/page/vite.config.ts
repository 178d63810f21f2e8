import react from "@vitejs/plugin-react";
import { defineConfig } from "vite";

export default defineConfig({
  plugins: [react()],
  build: { outDir: "../dist/page", emptyOutDir: true },
  // The terminal also has the messages of the server.
  clearScreen: false,
});
