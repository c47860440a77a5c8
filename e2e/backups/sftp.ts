import { join } from 'node:path';
import type { BackupCredentials, BackupTargetSpec } from '../../proto/types.js';
import { libraryFolders } from '../images/programs.js';
import { openSsh } from '../images/restic.js';
import type { Lab } from '../lab/lab.js';
import { sshdPaths } from '../lab/ssh.js';
import { ServerStore } from './server.js';

const USER = 'vault';
const SSH_PORT = 22;

/** OpenSSH's server, with a banner, and one user who may only use SFTP. */
export class SftpStore extends ServerStore {
  /** The user's private key. */
  sshKey = '';
  /** The server's key, as `ssh-keyscan` prints it. */
  knownHosts = '';

  static override async start(lab: Lab, host: string, { port = SSH_PORT } = {}): Promise<SftpStore> {
    const store = new SftpStore(lab, host, port);
    await store.mount();
    await store.#configure();
    await store.serve();
    return store;
  }

  override get address(): string {
    const login = `${USER}@${this.lab.address(this.host)}`;
    return this.port === SSH_PORT ? `sftp:${login}:${this.folder}` : `sftp://${login}:${this.port}/${this.folder}`;
  }
  override target(credentials: Partial<BackupCredentials> = {}): BackupTargetSpec {
    return { ...super.target({ ssh_key: this.sshKey, ...credentials }), known_hosts: this.knownHosts };
  }

  /** Returns a new pair of keys, which the server does not know. */
  async newKey(name: string): Promise<{ secret: string; public: string }> {
    const file = `${this.home}/${name}`;
    const keygen = join(await openSsh(), 'usr/bin/ssh-keygen');
    await this.lab.must(this.host, [keygen, '-q', '-t', 'ed25519', '-N', '', '-C', '', '-f', file]);
    return { secret: await this.shell('cat "$1"', file), public: (await this.shell('cat "$1.pub"', file)).trim() };
  }

  protected async command(): Promise<string[]> {
    const root = await openSsh();
    // A host shares /etc with the machine, so only the server sees its users.
    const script = 'mkdir -p /run/sshd; mount --bind "$1/passwd" /etc/passwd; exec "$2" -D -e -f "$1/config"';
    const server = ['bash', '-ec', script, 'bash', this.home, join(root, 'usr/sbin/sshd')];
    return ['env', `LD_LIBRARY_PATH=${libraryFolders(root).join(':')}`, 'unshare', '--mount', ...server];
  }

  async #configure(): Promise<void> {
    const { home, port } = this;
    const address = this.lab.address(this.host);
    this.sshKey = (await this.newKey('user')).secret;
    this.knownHosts = `${port === SSH_PORT ? address : `[${address}]:${port}`} ${(await this.newKey('host')).public}\n`;
    const files = {
      passwd: ['root:*:0:0::/:/bin/sh', 'sshd:*:100:65534::/:/bin/false', `${USER}:*:2000:65534::${home}:/bin/sh`],
      banner: ['Use by strangers is forbidden.'],
      config: [
        ...sshdPaths(await openSsh()),
        `Port ${port}`,
        `HostKey ${home}/host`,
        `AuthorizedKeysFile ${home}/user.pub`,
        `AllowUsers ${USER}`,
        'AuthenticationMethods publickey',
        `Banner ${home}/banner`,
        'StrictModes no',
        'PidFile none',
        'Subsystem sftp internal-sftp',
        'ForceCommand internal-sftp',
      ],
    };
    for (const [name, lines] of Object.entries(files))
      await this.lab.must(this.host, ['tee', `${home}/${name}`], { input: `${lines.join('\n')}\n` });
  }
}
