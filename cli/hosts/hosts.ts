/** Opens ssh connections to the hosts that one command works on, and closes them when the command is done. */
import type { Node } from '../../proto/types.js';
import type { App } from '../app.js';
import { unary } from '../call.js';
import type { Machine } from '../endpoint/route.js';
import { parseSshAddress, SshHost } from '../remote/ssh.js';
import { sshAddressOf } from './address.js';
import { Host, hostOver } from './host.js';
import { kitOf, type Kit } from './packages.js';
import { ownShell } from './shell.js';

export class Hosts {
  /** The id of the node that the command talks to. */
  readonly entry: string;
  readonly #app: App;
  /** The host of the connected node. Undefined if the command reaches the node over TLS. */
  readonly #machine: Machine | undefined;
  /** Loaded up front, because an upgrade of this host moves this command's own files. */
  readonly #kit: Kit;
  readonly #logins: SshHost[] = [];

  private constructor(app: App, entry: string, machine: Machine | undefined) {
    this.#app = app;
    this.entry = entry;
    this.#machine = machine;
    this.#kit = kitOf(app.io);
  }

  /** Runs `work` with a pool, and closes all of its connections afterwards. Throws NOT_BUNDLED. */
  static async during<T>(app: App, work: (hosts: Hosts) => Promise<T>): Promise<T> {
    const { node_id } = await unary(app.local, 'GetStatus', {});
    const hosts = new Hosts(app, node_id, app.endpoint.machineInUse);
    try {
      return await work(hosts);
    } finally {
      for (const login of hosts.#logins) login.close();
    }
  }

  /** The id of the node on whose host the command runs. Undefined if the command is connected to a remote host. */
  get own(): string | undefined {
    return this.#machine && !this.#machine.ssh ? this.entry : undefined;
  }

  /** Returns the host at an SSH address. Throws INVALID_FIELD. */
  at(address: string): Host {
    const ssh = new SshHost(parseSshAddress(address), this.#app.io.env);
    this.#logins.push(ssh);
    return hostOver(ssh, this.#kit);
  }

  /** Returns a node's host. Throws INVALID_FIELD if the node's SSH label is malformed. */
  of(node: Node): Host {
    const machine = this.#machine;
    if (!machine || node.id !== this.entry) return this.at(sshAddressOf(node, machine?.ssh?.address));
    if (machine.ssh) return hostOver(machine.ssh, this.#kit);
    return new Host('this host', ownShell(this.#app.io.env), machine.socket, this.#kit);
  }
}
