/** Types commands in the project's folder, and tells the ledger what their output has made the user accept. */
import { renderStatus } from '../../../cli/render/status.js';
import type { ErrorCode } from '../../../lib/errors.js';
import { collectItems } from '../../../lib/listing.js';
import { LATEST_DEFAULTS } from '../../../model/defaults.js';
import type { Health } from '../../../proto/gen/swarm/v1/Health.js';
import type { Service } from '../../../proto/types.js';
import { rule } from '../../context.js';
import { Terminal, type Result } from '../data/terminal.js';
import { isSharer, PRODUCTION, PROJECT, renderFile, type Edits } from './project.js';
import type { Site } from './site.js';

const STARTS_EMPTY = /(\S+): its new volume (\S+) (?:at \S+ )?starts empty/g;

const OLDER_DATA = /(\S+) would get older data from the (?:volume|folder) (\S+) .*?has since used the \w+ (\S+)/g;
const BOTH_WRITE = /(\S+) and (\S+) both write to the /g;
/** After other errors, the managers may have begun the change. */
const REFUSALS: readonly (ErrorCode | undefined)[] = ['OLDER_DATA', 'VOLUME_HAS_SERVER', 'USAGE'];

const isConverted = (volume: string): boolean => volume.includes('_project.');

/** Refusals of plans, and the problems in `status`, name the service that must yield. */
function checkSharersAllowed(output: string): void {
  const named = [...output.matchAll(/(\S+) would be a second /g)].map(([, service = '']) => service);
  rule(!named.some(isSharer), 'legitimate sharing works', () => output);
}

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

  /** `line`: without "swarm". The user accepts older data only after a command has named it, and not always. */
  async run(line: string, files: Record<string, string> = {}): Promise<Result> {
    const result = await this.#type(line, files, '');
    if (result.code !== 'OLDER_DATA' || this.#site.around.dice.chance(500)) return result;
    return this.acceptOlderData(line, result.output, files);
  }
  /** Runs the command with the flag. `notice`: the text that has named the older data. */
  acceptOlderData(line: string, notice: string, files: Record<string, string> = {}): Promise<Result> {
    return this.#type(line.replace(/^\S+ \S+/, '$& --accept-older-data'), files, notice);
  }

  /** As `service ls`. Returns none if the managers do not answer. */
  async listServices(): Promise<Service[]> {
    let services: Service[] = [];
    await this.terminal.standIn('service ls', async ({ cluster, io }) => {
      services = (await collectItems((await cluster.listServices({})).services)).map(({ service }) => service);
      io.out(services.map(({ spec }) => spec.name).join(' '));
    });
    return services;
  }
  /** Undefined: the managers do not answer. */
  async readStatus(): Promise<Health | undefined> {
    let health: Health | undefined;
    const { output } = await this.terminal.standIn('status', async ({ cluster, io }) => {
      health = await cluster.getHealth({});
      io.out(renderStatus(health, false));
    });
    checkSharersAllowed(output);
    return health;
  }

  async #type(line: string, files: Record<string, string>, notice: string): Promise<Result> {
    const { ledger, exclusion, around, setup } = this.#site;
    const withdrawals: (() => void)[] = [];
    const accept = (text: string, isCovered = (_newer: string): boolean => true): void => {
      for (const [, service = '', source = '', newer = ''] of text.matchAll(OLDER_DATA))
        if (isCovered(newer)) withdrawals.push(ledger.acceptOlderData(service, source));
    };
    let output = '';
    const onOutput = (text: string): void => {
      output += text;
      for (const [, service = '', volume = ''] of text.matchAll(STARTS_EMPTY))
        ledger.acceptEmptyVolume(service, volume);
      // With other settings, two services of an unknown image may be two roles, so the product only warns.
      if (!setup.server.isKnown)
        for (const [, first = '', second = ''] of text.matchAll(BOTH_WRITE)) exclusion.acceptSharing(first, second);
      // Older defaults only warn, except before the return to a converted folder. A text with the flag is no such warning.
      const warnings = text.split('\n').filter((each) => !each.includes('--accept-older-data'));
      if (setup.defaults !== LATEST_DEFAULTS) accept(warnings.join('\n'), (newer) => !isConverted(newer));
    };
    const agrees = (question: string): boolean => {
      const isYes = around.dice.chance(500);
      if (isYes && question.includes('older data')) accept(output);
      return isYes;
    };
    accept(notice);
    const isInteractive = around.dice.chance(300);
    const result = await this.terminal.run(line, { files, cwd: PROJECT, isInteractive, agrees, onOutput });
    if (result.answer === 'refused' && REFUSALS.includes(result.code)) for (const withdraw of withdrawals) withdraw();
    const flags = line.match(/--(prune|convert-folders|accept-older-data)\b/g) ?? [];
    if (result.answer === 'done') this.#count([...line.split(' ', 2), ...flags].join(' '));
    else if (result.code) this.#count(result.code);
    checkSharersAllowed(result.output);
    return result;
  }
  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
