/** Servers as users rent them: a minimal Debian that boots with systemd, and runs only sshd. */
import type { Lab } from './lab.js';
import { Machine } from './machine.js';
import type { MinimalDebian } from './minimal-debian.js';
import { GUEST, type LabSsh } from './ssh.js';

const REPOSITORY_PORT = 3142;

/** `$1`: the line for apt. `$2`, `$3`: the host's key and the user's. */
const SET_UP = `echo "$1" >/etc/apt/sources.list
printf %s "$2" >/etc/ssh/ssh_host_ed25519_key
rm /etc/ssh/ssh_host_ed25519_key.pub
useradd --create-home --shell /bin/bash ${GUEST}
echo '${GUEST} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/${GUEST}
for home in /root /home/${GUEST}; do mkdir -p $home/.ssh; printf %s "$3" >$home/.ssh/authorized_keys; done
echo SWARM_NODEJS_MIRROR=off >>/etc/environment
systemctl restart ssh`;

export interface Rental {
  debian: MinimalDebian;
  ssh: LabSsh;
  /** The host that serves the repository. */
  mirror: string;
}

/** Turns hosts into such servers. Root may log in, and GUEST, who may use sudo. Call it once for a lab. */
export async function rent(lab: Lab, hosts: readonly string[], { debian, ssh, mirror }: Rental): Promise<Machine[]> {
  const serve = ['busybox', 'httpd', '-f', '-p', String(REPOSITORY_PORT), '-h', debian.repository];
  await lab.startProgram(mirror, 'repository', serve);
  const source = `deb [trusted=yes] http://${lab.address(mirror)}:${REPOSITORY_PORT} ./`;
  return Promise.all(
    hosts.map(async (host) => {
      const machine = await Machine.boot(lab, host, { root: debian.root, service: 'ssh' });
      await machine.must(['sh', '-ec', SET_UP, 'sh', source, ssh.key('host'), ssh.key('user.pub')]);
      return machine;
    }),
  );
}
