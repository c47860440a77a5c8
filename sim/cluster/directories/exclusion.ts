/** Checks that a directory has one server, and that the running server keeps it. It sees only engines and disks. */
import { rule } from '../../context.js';
import { describeServer, type RunningServer } from './servers.js';

export class Exclusion {
  #incumbent: RunningServer | undefined;

  /** While `work` runs, the user asks for nothing that takes the directory from this server's service. */
  async protect(incumbent: RunningServer | undefined, work: () => Promise<void>): Promise<void> {
    this.#incumbent = incumbent;
    await work();
    this.#incumbent = undefined;
  }

  /** `running`: the servers of the same host. */
  checkStart(server: RunningServer, running: readonly RunningServer[]): void {
    const { container, directory, service } = server;
    const other = running.find((each) => each.container !== container && each.directory === directory);
    rule(!other, 'one server per directory', () => `${describeServer(server)} starts beside ${other?.service}`);
    const incumbent = this.#incumbent;
    rule(
      incumbent?.directory !== directory || incumbent.service === service,
      'the running server wins',
      () => `${describeServer(server)} takes the place of ${incumbent?.service}`,
    );
  }
}
