/** The hosts that one command logs in to. */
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
  /** The host of that node, unless the command reaches it over TLS. */
  readonly #machine: Machine | undefined;
  /** Read at once, because an upgrade of this host moves the files of this command. */
  readonly #kit: Kit;
  readonly #logins: SshHost[] = [];

  private constructor(app: App, entry: string, machine: Machine | undefined) {
    this.#app = app;
    this.entry = entry;
    this.#machine = machine;
    this.#kit = kitOf(app.io);
  }

  /** Closes all logins when `work` has ended. Throws NOT_BUNDLED. */
  static async during<T>(app: App, work: (hosts: Hosts) => Promise<T>): Promise<T> {
    const { node_id } = await unary(app.local, 'GetStatus', {});
    const hosts = new Hosts(app, node_id, app.endpoint.machineInUse);
    try {
      return await work(hosts);
    } finally {
      for (const login of hosts.#logins) login.close();
    }
  }

  /** The id of the node on whose host the command runs. */
  get own(): string | undefined {
    return this.#machine && !this.#machine.ssh ? this.entry : undefined;
  }

  /** Throws INVALID_FIELD. */
  at(address: string): Host {
    const ssh = new SshHost(parseSshAddress(address), this.#app.io.env);
    this.#logins.push(ssh);
    return hostOver(ssh, this.#kit);
  }

  /** Throws INVALID_FIELD for a wrong label. */
  of(node: Node): Host {
    const machine = this.#machine;
    if (!machine || node.id !== this.entry) return this.at(sshAddressOf(node, machine?.ssh?.address));
    if (machine.ssh) return hostOver(machine.ssh, this.#kit);
    return new Host('this host', ownShell(this.#app.io.env), machine.socket, this.#kit);
  }
}
