/** Types commands, and passes what they print on to the forecast. */
import { renderStatus } from '../../../cli/render/status.js';
import type { Millis } from '../../../lib/clock.js';
import { Terminal, type Input, type Result } from '../data/terminal.js';
import type { Host } from '../host/host.js';
import { rebootHosts } from './reboot.js';
import type { DisruptionSite } from './site.js';
import { renderFile, STACK } from './stack.js';

const PATIENCE: Millis = 180_000;
export const DEPLOY = `stack deploy -c compose.yaml --resolve-image never ${STACK}`;

export class SimulatedUser {
  /** The commands that have succeeded. */
  readonly counts: Record<string, number> = {};
  readonly terminal: Terminal;
  /** In the present file, by the keys of the services. */
  readonly releases = new Map<string, number>();
  /** The project's folder. */
  cwd = '';
  readonly #site: DisruptionSite;

  constructor(site: DisruptionSite) {
    this.#site = site;
    this.terminal = new Terminal(site.cluster, site.around);
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  /** `line`: without "swarm". What the command has printed before an outage counts as its announcement. */
  run(line: string): Promise<Result> {
    return this.#track(line, this.terminal.run(line, this.#createInput(true)));
  }
  /** Makes a dry run first. Only that counts, since the user decides by it. */
  async runAfterPlan(line: string): Promise<Result> {
    const plan = await this.run(`${line} --dry-run`);
    return plan.answer === 'done' ? this.#track(line, this.terminal.run(line, this.#createInput(false))) : plan;
  }
  reboot(hosts: readonly Host[]): Promise<Result> {
    const line = `node reboot ${hosts.map(({ hostname }) => hostname).join(' ')}`;
    const running = this.terminal.standIn(line, (app) => rebootHosts(app, this.#site, hosts), this.#createInput(true));
    return this.#track(line, running);
  }
  async readStatus(): Promise<string> {
    const { output } = await this.terminal.standIn('status', async ({ cluster, io }) =>
      io.out(renderStatus(await cluster.getHealth({}), false)),
    );
    return output;
  }

  #createInput(announces: boolean): Input {
    const { setup, forecast } = this.#site;
    return {
      cwd: this.cwd,
      files: { 'compose.yaml': renderFile(setup, this.releases) },
      patience: PATIENCE,
      onOutput: (text) => announces && forecast.noteOutput(text),
    };
  }
  async #track(line: string, running: Promise<Result>): Promise<Result> {
    this.#site.forecast.noteCommand(line);
    const result = await running;
    const flags = line.match(/\bdrain\b|--(move-volumes|deadline|dry-run)\b/g) ?? [];
    this.count(result.answer === 'done' ? [...line.split(' ', 2), ...flags].join(' ') : (result.code ?? result.answer));
    return result;
  }
}
