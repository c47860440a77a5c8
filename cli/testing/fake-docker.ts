import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const RELAY = `const engine = require("net").connect(process.argv[1]);
process.stdin.pipe(engine).on("end", () => process.stdin.destroy()).pipe(process.stdout);`;

/**
 * Puts a docker command without buildx into the folder. Its engine is the server at `socket`. A build prints its
 * arguments, and fails if one of them is "--target=broken".
 */
export function installDocker(folder: string, socket: string): void {
  const script = `#!/bin/sh
case "$*" in
  'system dial-stdio') exec '${process.execPath}' -e '${RELAY}' '${socket}' ;;
  buildx* | *--target=broken*) exit 1 ;;
  build*) echo "docker $*" ;;
esac`;
  writeFileSync(join(folder, 'docker'), script, { mode: 0o755 });
}
