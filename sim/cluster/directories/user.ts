/** Types commands in the project's folder, and tells the ledger what their output has made the user accept. */
import { renderStatus } from '../../../cli/render/status.js';
import type { Health } from '../../../proto/gen/swarm/v1/Health.js';
import { Terminal, type Result } from '../data/terminal.js';
import { PRODUCTION, PROJECT, renderFile, type Edits } from './project.js';
import type { Site } from './site.js';

const STARTS_EMPTY = /(\S+): its new volume (\S+) (?:at \S+ )?starts empty/g;

export class User {
  /** The commands that have succeeded, and the codes of refusals. */
  readonly counts: Record<string, number> = {};
  readonly terminal: Terminal;
  /** The present state of the file. */
  edits: Edits = { service: 'db', volume: 'db', release: 1 };
  readonly #site: Site;
  #names = 1;

  constructor(site: Site) {
    this.#site = site;
    this.terminal = new Terminal(site.cluster, site.around);
  }

  /** The name of production's database, according to the file. */
  get database(): string {
    return `${PRODUCTION}_${this.edits.service}`;
  }
  newName(prefix: string): string {
    return `${prefix}${++this.#names}`;
  }
  edit(change: Partial<Edits>): void {
    this.edits = { ...this.edits, ...change };
    this.#site.around.trace(`user: edit ${JSON.stringify(change)}`);
  }

  /** `variant`: differences from the present file, for this deploy only. */
  deploy(flags = '', stack = PRODUCTION, variant: Partial<Edits> = {}): Promise<Result> {
    const file = renderFile(this.#site.setup, stack, { ...this.edits, ...variant });
    const words = ['stack deploy --detach -c compose.yaml --resolve-image never', flags, stack];
    return this.run(words.filter(Boolean).join(' '), { 'compose.yaml': file });
  }

  /** `line`: without "swarm". */
  async run(line: string, files: Record<string, string> = {}): Promise<Result> {
    const { ledger } = this.#site;
    const onOutput = (text: string): void => {
      for (const [, service = '', volume = ''] of text.matchAll(STARTS_EMPTY))
        ledger.acceptEmptyVolume(service, volume);
    };
    const result = await this.terminal.run(line, { files, cwd: PROJECT, onOutput });
    const flags = line.match(/--(prune|convert-folders)\b/g) ?? [];
    if (result.answer === 'done') this.#count([...line.split(' ', 2), ...flags].join(' '));
    else if (result.code) this.#count(result.code);
    return result;
  }

  /** Undefined: the managers do not answer. */
  async readStatus(): Promise<Health | undefined> {
    let health: Health | undefined;
    await this.terminal.standIn('status', async ({ cluster, io }) => {
      health = await cluster.getHealth({});
      io.out(renderStatus(health, false));
    });
    return health;
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
