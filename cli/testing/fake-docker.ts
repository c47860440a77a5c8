import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const RELAY = `const engine = require("net").connect(process.argv[1]);
process.stdin.pipe(engine).on("end", () => process.stdin.destroy()).pipe(process.stdout);`;

/**
 * Puts a docker command without buildx into the folder. Its engine is the server at `socket`. A build prints its
 * arguments and $DOCKER_BUILDKIT, and fails if one of them is "--target=broken".
 */
export function installDocker(folder: string, socket: string, version = '26.1.5'): void {
  const script = `#!/bin/sh
case "$*" in
  'system dial-stdio') exec '${process.execPath}' -e '${RELAY}' '${socket}' ;;
  --version) echo 'Docker version ${version}, build 0' ;;
  buildx* | *--target=broken*) exit 1 ;;
  build*) echo "docker $* DOCKER_BUILDKIT=$DOCKER_BUILDKIT" ;;
esac`;
  writeFileSync(join(folder, 'docker'), script, { mode: 0o755 });
}
