/** Checks that a directory has one server, and that the running server keeps it. It sees only engines and disks. */
import { rule } from '../../context.js';
import { describeServer, type RunningServer } from './servers.js';

export class Exclusion {
  #incumbent: RunningServer | undefined;
  readonly #accepted = new Set<string>();

  /** The user has deployed both services despite a warning that they write to one directory. */
  acceptSharing(first: string, second: string): void {
    this.#accepted.add(`${first} ${second}`).add(`${second} ${first}`);
  }

  /** While `work` runs, the user asks for nothing that takes the directory from this server's service. */
  async protect(incumbent: RunningServer | undefined, work: () => Promise<void>): Promise<void> {
    this.#incumbent = incumbent;
    await work();
    this.#incumbent = undefined;
  }

  /** `running`: the servers of the same host. */
  checkStart(server: RunningServer, running: readonly RunningServer[]): void {
    const { container, directory, service } = server;
    const isRival = (each: RunningServer): boolean =>
      each.directory === directory && !this.#accepted.has(`${service} ${each.service}`);
    const other = running.find((each) => each.container !== container && isRival(each));
    rule(!other, 'one server per directory', () => `${describeServer(server)} starts beside ${other?.service}`);
    const incumbent = this.#incumbent;
    rule(
      !incumbent || !isRival(incumbent) || incumbent.service === service,
      'the running server wins',
      () => `${describeServer(server)} takes the place of ${incumbent?.service}`,
    );
  }
}
