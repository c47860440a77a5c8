/** The hosts that one command works on. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Node } from '../../proto/types.js';
import type { Io } from '../app.js';
import { DEFAULT_HOST } from '../connect.js';
import { parseSshAddress, SshHost } from '../remote/ssh.js';
import { sshAddressOf } from './address.js';
import { Host } from './host.js';
import { ownFolder } from './packages.js';
import { INSTALLER_FILE } from './release.js';
import { ownShell } from './shell.js';

/** The manager that the command talks to. */
export interface Entry {
  nodeId: string;
  /** As in `--host`. */
  addr: string;
}

/** Callers must `close()` it. */
export class Hosts {
  readonly #io: Io;
  /** Read at once, because an upgrade of this host moves the files of this command. */
  readonly #program: string;
  readonly #logins: SshHost[] = [];

  /** Throws NOT_BUNDLED. */
  constructor(io: Io) {
    this.#io = io;
    this.#program = readFileSync(join(ownFolder(io), INSTALLER_FILE), 'utf8');
  }

  /** Throws INVALID_FIELD. */
  at(address: string): Host {
    const ssh = new SshHost(parseSshAddress(address), this.#io.env);
    this.#logins.push(ssh);
    return this.over(ssh);
  }

  /** Uses a login that the caller closes. */
  over(ssh: SshHost): Host {
    const { text, socket } = ssh.address;
    return new Host(text, ssh, socket === undefined ? DEFAULT_HOST : `unix://${socket}`, this.#program);
  }

  /** Throws INVALID_FIELD for a wrong label. */
  of(node: Node, { nodeId, addr }: Entry): Host {
    if (node.id === nodeId && addr.startsWith('unix://'))
      return new Host('this host', ownShell(this.#io.env), addr, this.#program);
    if (!addr.startsWith('ssh://')) return this.at(sshAddressOf(node));
    return this.at(node.id === nodeId ? addr : sshAddressOf(node, parseSshAddress(addr)));
  }

  close(): void {
    for (const login of this.#logins) login.close();
  }
}
