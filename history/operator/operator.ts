/** The person who runs the swarm: what they have in their files and in their head, and the record of what they type. */
import { must } from '../../lib/assert.js';
import { sleep, SECOND, type Millis } from '../../lib/clock.js';
import type { Dice } from '../../sim/dice.js';
import { BACKUP_TARGET, type Backend, type CommitDeploy, type Topology } from '../backend.js';
import { Clients } from '../clients.js';
import {
  getOutput,
  type Absence,
  type CommandRecord,
  type EditRecord,
  type PushRecord,
  type Intent,
} from '../history.js';
import type { Edit, EditName } from '../project/edits.js';
import { listStorage, type Project } from '../project/project.js';
import {
  findFolder,
  LINK,
  listSites,
  MAIN_STACK,
  renderFiles,
  renderImageVariables,
  STACK_FILE,
} from '../project/stack-file.js';

/** The operator's checkout is on this host, so it stays a manager, and founds each new swarm. */
export const HOME = 'h1';
export const COMMAND_TIMEOUT: Millis = 90 * SECOND;
/** What a commit's deploy does, in the flags of `stack deploy`. */
export const COMMIT_FLAGS = ['--prune', '--rollback-on-failure'];
const STEADY_TIME: Millis = 5 * SECOND;
const POLL: Millis = 500;
const CONSENT_FLAGS =
  /(?<=run swarm with )--accept ((older|empty|anonymous)-data|earlier-image|upgrade-without-backup)=.*|(?<=the backup before the upgrade .*)--no-backup/;

/** The part of a plan that the operator knows. */
export interface OperatorPlan {
  readonly topology: Topology;
  readonly project: Project;
  /** By the names in COMMANDS. Others are not drawn. */
  readonly weights: Readonly<Record<string, number>>;
  readonly edits: readonly EditName[];
  /** Whether a fault may take the host of a manager away for ever. */
  readonly mayLoseManager: boolean;
}

export interface NodeRow {
  readonly id: string;
  readonly host: string;
  readonly isReady: boolean;
  readonly isActive: boolean;
  readonly isManager: boolean;
}

export interface RunOptions extends Intent {
  readonly host?: string;
  readonly files?: Readonly<Record<string, string>>;
  /** Default: yes. */
  readonly answer?: 'y' | 'n';
  readonly timeout?: Millis;
}

export interface DeployOptions extends Intent, Pick<RunOptions, 'timeout'> {
  /** Whether the operator accepts a loss of data, if the deploy asks. */
  readonly accepts?: boolean;
  readonly usesLinks?: boolean;
}

export class Operator {
  readonly backend: Backend;
  readonly plan: OperatorPlan;
  readonly clients: Clients;
  readonly commands: CommandRecord[] = [];
  readonly edits: EditRecord[] = [];
  /** The states of the stack file, oldest first. */
  readonly versions: Project[];
  /** The stacks that the swarm may have, or have in its history. */
  readonly stacks = new Set<string>();
  /** Commands that end what the operator has begun on purpose, such as a drain. */
  readonly undoings = new Set<string>();
  /** Whether the main stack was last changed by a successful deploy of the present file. */
  isFileDeployed = false;
  /** The last harmless deploy, with the state of the file to which its rollback returns. */
  harmlessDeploy: { readonly record: CommandRecord; readonly before: Project } | undefined;
  /** The last backup of the managers, with the nodes that it has. */
  managersBackup: { readonly file: string; readonly hosts: Set<string> } | undefined;
  /** The hosts that will never return. */
  readonly lostHosts = new Set<string>();
  /** The anonymous volumes that `swarm volume ls` shows for the main stack. */
  anonymousVolumes: readonly string[] = [];
  readonly pushes: PushRecord[] = [];
  /** The stack file of each commit. */
  readonly #commits = new Map<string, string | undefined>();
  readonly #commitRecords = new Map<CommitDeploy, CommandRecord>();
  readonly #absences: Absence[] = [];
  readonly #absentSince = new Map<string, Millis>();
  readonly #prepared = new Set<string>();
  readonly #trace: (line: string) => void;

  constructor(backend: Backend, plan: OperatorPlan, trace: (line: string) => void) {
    this.backend = backend;
    this.plan = plan;
    const services = plan.project.services.map((each) => (backend.registry ? each : { ...each, updatesItself: false }));
    this.versions = [{ ...plan.project, services }];
    this.#publishImage();
    this.clients = new Clients(backend, () => this.nodes);
    this.#trace = trace;
  }

  get topology(): Topology {
    return this.plan.topology;
  }
  get project(): Project {
    return this.versions.at(-1) ?? this.plan.project;
  }
  /** The hosts that are in the swarm, as far as the operator knows. */
  get nodes(): string[] {
    return this.topology.hosts.filter((host) => !this.#absentSince.has(host) && !this.lostHosts.has(host));
  }
  /** The hosts that could join. */
  get outsiders(): string[] {
    return this.topology.hosts.filter((host) => this.#absentSince.has(host) && !this.lostHosts.has(host));
  }
  get hasSwarm(): boolean {
    return !this.#absentSince.has(HOME);
  }
  get absences(): Absence[] {
    const end = this.backend.clock.now();
    return [...this.#absences, ...[...this.#absentSince].map(([host, start]) => ({ host, start, end }))];
  }

  markAbsent(host: string, since: Millis): void {
    if (!this.#absentSince.has(host)) this.#absentSince.set(host, since);
  }
  markPresent(host: string): void {
    const start = this.#absentSince.get(host);
    if (start !== undefined) this.#absences.push({ host, start, end: this.backend.clock.now() });
    this.#absentSince.delete(host);
  }

  /** Call it after `init`. */
  forgetSwarm(): void {
    this.stacks.clear();
    this.undoings.clear();
    this.isFileDeployed = false;
    this.#prepared.delete(BACKUP_TARGET);
  }

  edit({ project, ...record }: Edit): void {
    this.versions.push(project);
    this.edits.push({ ...record, at: this.backend.clock.now() });
    this.isFileDeployed = false;
    this.#trace(`edit: ${record.description}`);
    this.#publishImage();
  }

  /** Pushes the files, and returns the id of the commit. */
  commit(files: Readonly<Record<string, string>>): string {
    const id = must(this.backend.repository, 'a repository').push(files);
    this.pushes.push({ at: this.backend.clock.now(), commit: id });
    this.#commits.set(id, files[STACK_FILE]);
    this.#trace(`git push: ${id.slice(0, 7)}`);
    return id;
  }

  /** Records what the leader has done for commits so far, among the operator's own commands. */
  noteCommitDeploys(): void {
    for (const deploy of this.backend.repository?.listDeploys() ?? []) {
      const known = this.#commitRecords.get(deploy);
      if (known?.commit?.hasEnded) continue;
      const record = Object.assign(known ?? {}, this.#toRecord(deploy));
      if (deploy.end !== undefined) {
        const lines = record.lines.map(({ text }) => `  ${text}`);
        for (const line of [`the leader has run: ${record.args.join(' ')}`, ...lines, `  (${record.outcome})`])
          this.#trace(line);
      }
      if (known) continue;
      this.#commitRecords.set(deploy, record);
      this.commands.splice(this.commands.findLastIndex(({ start }) => start <= record.start) + 1, 0, record);
      this.isFileDeployed = false;
    }
  }

  /** `line`: without "swarm". No word of it has a blank. */
  async run(
    line: string,
    { host = HOME, files = {}, answer = 'y', timeout = COMMAND_TIMEOUT, ...intent }: RunOptions = {},
  ): Promise<CommandRecord> {
    const { clock } = this.backend;
    const args = line.split(' ').filter(Boolean);
    const [start, lines] = [clock.now(), [] as { at: Millis; text: string }[]];
    let rest = '';
    const onOutput = (text: string): void => {
      const complete = `${rest}${text}`.split('\n');
      rest = complete.pop() ?? '';
      for (const each of complete) lines.push({ at: clock.now(), text: each });
      for (const each of complete) this.#trace(`  ${each}`);
    };
    this.#trace(`${host}$ swarm ${args.join(' ')}`);
    const outcome = await this.backend.run({ host, args, files, answer, onOutput, timeout });
    if (rest !== '') onOutput('\n');
    this.#trace(`  (${outcome})`);
    const record = {
      ...intent,
      host,
      args,
      stackFile: files[STACK_FILE],
      answer,
      outcome,
      lines,
      start,
      end: clock.now(),
    };
    this.commands.splice(this.commands.findLastIndex((each) => each.start <= start) + 1, 0, record);
    this.noteCommitDeploys();
    return record;
  }

  /** Runs it again with each flag of consent that its refusal names, if the operator `accepts` the loss of data. */
  async runWithConsent(line: string, accepts: boolean, options: RunOptions = {}): Promise<CommandRecord> {
    const record = await this.run(line, options);
    const flags = CONSENT_FLAGS.exec(getOutput(record))?.[0].replaceAll('--accept ', '--accept=');
    if (record.outcome === 'ok' || flags === undefined || !accepts) return record;
    // A question that comes again is about a state that has changed meanwhile, and the operator gives up.
    if (line.includes(flags.replace(/@.*/, ''))) return record;
    return this.runWithConsent(`${line} ${flags}`, accepts, { ...options, expects: undefined, isAdvised: false });
  }

  /** Provides what a deploy of the present file needs, and returns its files. */
  async prepareFiles(stack: string, usesLinks = false): Promise<Record<string, string>> {
    const { project, backend } = this;
    await this.#prepareFolders();
    await this.#once(BACKUP_TARGET, () => backend.addBackupTarget());
    const { images, hasNfs, hasSubpaths } = backend;
    this.stacks.add(stack);
    this.clients.addSites(listSites(project, stack));
    return renderFiles(project, { images, hasNfs, hasSubpaths, stack, usesLinks });
  }

  /** Deploys the present file. */
  async deploy(
    stack: string,
    flags: string,
    { accepts = false, usesLinks = false, ...options }: DeployOptions = {},
  ): Promise<CommandRecord> {
    const files = await this.prepareFiles(stack, usesLinks);
    // Without a digest, each node would run whatever the moving tag has named at its pull.
    const resolution = this.project.services.some(({ updatesItself }) => updatesItself) ? '' : '--resolve-image never';
    const line = `stack deploy -c ${STACK_FILE} ${resolution} ${flags} ${stack}`;
    const record = await this.runWithConsent(line, accepts, { ...options, files });
    if (stack === MAIN_STACK) this.isFileDeployed = record.outcome === 'ok';
    return record;
  }

  /** Returns none if the managers do not answer. */
  async listNodes(): Promise<NodeRow[]> {
    const { outcome, lines } = await this.run(
      'node ls --format {{.ID}},{{.Hostname}},{{.Status}},{{.Availability}},{{.ManagerStatus}}',
    );
    const rows = outcome === 'ok' ? lines.map(({ text }) => text.split(',')).filter(({ length }) => length === 5) : [];
    return rows
      .map(([id = '', host = '', status, availability, manager]) => {
        return {
          id,
          host,
          isReady: status === 'Ready',
          isActive: availability === 'Active',
          isManager: manager !== '',
        };
      })
      .sort((a, b) => a.host.localeCompare(b.host, 'en') || Number(a.isReady) - Number(b.isReady));
  }

  /** Waits until the main stack serves through every node. Returns whether it does. */
  async waitUntilServing(timeout: Millis): Promise<boolean> {
    const { clock } = this.backend;
    const start = clock.now();
    while (!this.clients.isServing(MAIN_STACK, start)) {
      if (clock.now() - start >= timeout) return false;
      await sleep(clock, POLL);
    }
    return true;
  }

  /** Like `waitUntilServing`, but it must go on serving. A broken release may serve for three seconds at a time. */
  async waitUntilSteady(timeout: Millis): Promise<boolean> {
    const { clock } = this.backend;
    const deadline = clock.now() + timeout;
    while (await this.waitUntilServing(deadline - clock.now())) {
      const since = clock.now();
      await sleep(clock, STEADY_TIME);
      if (this.clients.isSteady(MAIN_STACK, since)) return true;
    }
    return false;
  }

  /** Mostly returns the main stack. */
  pickStack(dice: Dice): string {
    return dice.chance(800) ? MAIN_STACK : dice.pick([MAIN_STACK, ...this.stacks]);
  }

  #publishImage(): void {
    const service = this.project.services.find(({ updatesItself }) => updatesItself);
    if (service) this.backend.registry?.publish(renderImageVariables(service));
  }

  #toRecord({
    commit: id,
    host,
    start,
    end,
    outcome,
    chunks,
    acceptedFlags,
    missingFlags,
  }: CommitDeploy): CommandRecord {
    return {
      ...{ host, start, end: end ?? this.backend.clock.now(), outcome, answer: 'n' },
      args: ['stack', 'deploy', `--commit=${id.slice(0, 7)}`, ...COMMIT_FLAGS, MAIN_STACK, ...acceptedFlags],
      stackFile: this.#commits.get(id),
      commit: { id, hasEnded: end !== undefined, missingFlags },
      lines: chunks.flatMap(({ at, text }) => text.split('\n').flatMap((line) => (line ? { at, text: line } : []))),
    };
  }

  /** Creates the folders that the file needs, as provisioning does. */
  async #prepareFolders(): Promise<void> {
    for (const folder of this.project.services.flatMap(listStorage).flatMap((storage) => findFolder(storage) ?? [])) {
      const { root, path, isEverywhere } = folder;
      for (const host of isEverywhere ? this.topology.hosts : [HOME]) {
        await this.#once(`${host}:${path}`, () => this.backend.createFolder(host, path));
        await this.#once(`${host}:${root}`, () => this.backend.createLink(host, `${root}/data`, `${root}/${LINK}`));
      }
    }
  }
  /** If a fault makes the work fail, it is tried again before the next deploy. */
  async #once(key: string, work: () => Promise<void>): Promise<void> {
    if (this.#prepared.has(key)) return;
    await work().then(
      () => this.#prepared.add(key),
      (error: unknown) => this.#trace(`cannot create ${key}: ${String(error)}`),
    );
  }
}
