/** Hosts as users rent them: with Docker and Node.js, but without swarm-ts. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { unpacked } from '../images/debian.js';
import type { Lab } from './lab.js';
import { GUEST, SSH_HOME } from './ssh.js';
import { hostDir } from './state.js';

const MOUNT_USR = `mkdir -p /var/lib/usr/changes /var/lib/usr/work
mount -t overlay -o lowerdir=/usr,upperdir=/var/lib/usr/changes,workdir=/var/lib/usr/work overlay /usr
[ ! -e /run/lab/sbin ] || mount --bind /run/lab/sbin /usr/local/sbin`;

/** `$1`: the Node.js of this process, which may be in a home folder. npm would install beside it, so it gets a prefix. */
const OWN_USR = `${MOUNT_USR}
rm -rf /usr/bin/swarm /usr/bin/swarmd /usr/local/bin/swarm /usr/local/bin/swarmd /usr/local/lib/node_modules/swarm-ts
[ -e /usr/bin/node ] || ln -s "$1" "$(dirname "$1")/npm" /usr/bin/
mkdir -p ${SSH_HOME}
echo prefix=/usr/local >${SSH_HOME}/.npmrc`;

/** For logins (`ServerOptions.path`): without the folders of the machine's own programs. */
export const BARE_PATH = '/run/lab/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * Takes `swarm` and `swarmd` from a host, and gives it a /usr of its own. What logins install there does not
 * reach the machine. Call `LabSsh.serve` afterwards.
 */
export async function makeBare(lab: Lab, host: string): Promise<void> {
  for (const program of ['swarm', 'swarmd']) rmSync(join(hostDir(lab.name, host), 'bin', program));
  await lab.must(host, ['sh', '-ec', OWN_USR, 'sh', process.execPath]);
}

/** Boots a bare host after a power failure, with all that logins have installed in its /usr. */
export async function bootBare(lab: Lab, host: string): Promise<void> {
  await lab.boot(host);
  await lab.must(host, ['sh', '-ec', MOUNT_USR]);
}

/** Gives a bare host Debian's sudo, which GUEST may use without a password. Call it before `LabSsh.serve`. */
export async function allowSudo(lab: Lab, host: string): Promise<void> {
  const script = `mkdir -p /var/lib/etc/changes /var/lib/etc/work
    mount -t overlay -o lowerdir=/etc,upperdir=/var/lib/etc/changes,workdir=/var/lib/etc/work overlay /etc
    mount --bind /run/lab/hosts /etc/hosts
    cp -a "$1/usr/bin/sudo" /usr/bin/
    cp -a "$1/usr/libexec/sudo" /usr/libexec/
    cp "$1/etc/pam.d/sudo" /etc/pam.d/
    printf '%s\\n' 'Defaults secure_path=/usr/local/bin:/usr/bin:/bin' '${GUEST} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers
    chmod 440 /etc/sudoers`;
  await lab.must(host, ['sh', '-ec', script, 'sh', await unpacked(['sudo'])]);
}
