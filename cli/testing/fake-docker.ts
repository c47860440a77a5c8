import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const RELAY = `const engine = require("net").connect(process.argv[1]);
process.stdin.pipe(engine).on("end", () => process.stdin.destroy()).pipe(process.stdout);`;

/**
 * Puts a docker command without buildx into the folder. Its engine is the server at `socket`. A build prints its
 * arguments, some of its variables, a Dockerfile from stdin, and its first secret. It fails if an argument is
 * "--target=broken". A pull prints its arguments.
 */
export function installDocker(folder: string, socket: string, version = '26.1.5'): void {
  const script = `#!/bin/sh
case "$*" in
  'system dial-stdio') exec '${process.execPath}' -e '${RELAY}' '${socket}' ;;
  --version) echo 'Docker version ${version}, build 0' ;;
  buildx* | *--target=broken*) exit 1 ;;
  pull*) echo "docker $*" ;;
  build*)
    echo "docker $* DOCKER_BUILDKIT=$DOCKER_BUILDKIT"
    echo "BUILDKIT_NO_CLIENT_TOKEN=$BUILDKIT_NO_CLIENT_TOKEN"
    case "$*" in *--file=-*) /bin/cat; echo ;; esac
    [ -z "$SWARM_BUILD_SECRET_0" ] || echo "secret $SWARM_BUILD_SECRET_0 of \${#SWARM_BUILD_SECRET_0} characters" ;;
esac`;
  writeFileSync(join(folder, 'docker'), script, { mode: 0o755 });
}
