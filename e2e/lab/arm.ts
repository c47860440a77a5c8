/** A bare host whose logins run programs for arm64, through QEMU. Its kernel and its engine stay the machine's. */
import { release } from 'node:os';
import { isOlderVersion } from '../../cli/hosts/release.js';
import { SoftwareUnavailable } from './cache.js';
import { foreignRootOf, rootOf } from './debian.js';
import { BARE_PATH } from './bare.js';
import type { Lab } from './lab.js';
import { until } from './run.js';
import type { ServerOptions } from './ssh.js';

/** From here on, a user namespace has its own formats of programs. Before, the whole machine would get the format. */
const OLDEST_KERNEL = '6.7';

/** `$1`: QEMU's files. The namespace lasts as long as this process. */
const NAMESPACE = `mkdir /run/formats && mount -t binfmt_misc none /run/formats
sed "s|:/usr/libexec/[^:]*:[A-Z]*$|:$1/usr/bin/qemu-aarch64-static:F|" "$1/usr/lib/binfmt.d/qemu-aarch64.conf" >/run/formats/register
echo $$ >/run/arm.pid
exec sleep infinity`;

/** `$1`: Debian's files for arm64. */
const INSTALL = `rm -f /usr/bin/node /usr/local/bin/node /usr/bin/npm /usr/local/bin/npm
mkdir -p /usr/lib/aarch64-linux-gnu /usr/arm
cp -a "$1"/lib/aarch64-linux-gnu/. "$1"/usr/lib/aarch64-linux-gnu/. /usr/lib/aarch64-linux-gnu/
ln -sf aarch64-linux-gnu/ld-linux-aarch64.so.1 /usr/lib/
cp -a "$1"/bin/. "$1"/usr/bin/. /usr/arm/`;

export interface ArmFiles {
  qemu: string;
  system: string;
}

/** Throws SoftwareUnavailable. */
export async function armFiles(): Promise<ArmFiles> {
  if (process.arch !== 'x64' || isOlderVersion(release(), OLDEST_KERNEL))
    throw new SoftwareUnavailable(`an emulated host needs an x64 machine with Linux ${OLDEST_KERNEL} or later`);
  return {
    qemu: await rootOf('qemu-user-static', 'bookworm'),
    system: await foreignRootOf(['coreutils', 'libstdc++6', 'libatomic1'], 'bookworm', 'arm64'),
  };
}

/** Returns the options for its sshd. Root of the namespace may not change the host's network. */
export async function makeArm(lab: Lab, host: string, { qemu, system }: ArmFiles): Promise<ServerOptions> {
  await lab.must(host, ['sh', '-ec', INSTALL, 'sh', system]);
  await lab.startProgram(host, 'arm', ['unshare', '--map-root-user', '--mount', 'sh', '-ec', NAMESPACE, 'sh', qemu]);
  await until('QEMU is registered', async () => (await lab.exec(host, ['test', '-s', '/run/arm.pid'])).code === 0);
  const enter = 'nsenter --target $(cat /run/arm.pid) --user --preserve-credentials';
  const path = `/usr/arm:${BARE_PATH}`;
  return { path: BARE_PATH, config: [`ForceCommand ${enter} env PATH=${path} sh -c "$SSH_ORIGINAL_COMMAND"`] };
}
