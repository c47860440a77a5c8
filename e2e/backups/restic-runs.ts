/** Records what a host's engine starts for backups, from its events. */
import { createInterface } from 'node:readline';
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';

interface EngineEvent {
  Action: string;
  Actor: { ID: string; Attributes: { name?: string } };
}

/** For a folder and for a held repository, the command follows these options. */
const COMMAND = /^exec_start: restic .*?--password-file \S+ (?:--option \S+ )?(\w+(?: --dry-run| --prune)?)/;

export class ResticRuns {
  readonly #lab: Lab;
  readonly #host: string;
  readonly #events: EngineEvent[] = [];
  #marks = 0;

  /** The recording ends with the host. */
  constructor(lab: Lab, host: string) {
    this.#lab = lab;
    this.#host = host;
    const { stdout } = lab.start(host, ['docker', 'events', '--since', '1', '--format', '{{json .}}']);
    if (stdout) createInterface(stdout).on('line', (line) => this.#events.push(JSON.parse(line) as EngineEvent));
  }

  /** Whether such a command has started since the last `take`. */
  has(command: RegExp): boolean {
    return this.#events.some(({ Action }) => Action.startsWith('exec_start') && command.test(Action));
  }

  /** Returns restic's commands since the last call, for each container of its image. A sandbox has none. */
  async take(): Promise<string[][]> {
    // Events arrive in their order, so all earlier ones precede that of this volume.
    const mark = `mark-${++this.#marks}`;
    await this.#lab.must(this.#host, ['docker', 'volume', 'create', mark]);
    await until('the events have arrived', () => this.#events.some(({ Actor }) => Actor.ID === mark));
    const containers = new Map<string, string[]>();
    for (const { Action, Actor } of this.#events.splice(0)) {
      if (Action === 'create' && Actor.Attributes.name?.startsWith('swarm-restic-')) containers.set(Actor.ID, []);
      const [, command] = COMMAND.exec(Action) ?? [];
      if (command) containers.getOrInsert(Actor.ID, []).push(command);
    }
    return [...containers.values()];
  }
}
