/** One seed's story of a writable folder. After each event, the ledger judges what the tasks read. */
import assert from 'node:assert/strict';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { getErrorMessage } from '../../lib/errors.js';
import { SeededRandom, type Random } from '../../lib/random.js';
import type { Task } from '../../proto/types.js';
import { FolderCluster } from './cluster.js';
import { Commands, type Released } from './commands.js';
import { Ledger } from './ledger.js';
import { readTree, writeTree, type Tree } from './tree.js';

const TRACKED = ['index', 'theme', 'lib/mailer'];
const IGNORED = ['up/photo1', 'up/photo2', 'tls.key'];
const PATHS = [...TRACKED, ...IGNORED];
const GITIGNORE = '*.key\n/site/up/*\n!.gitkeep\n';
const BROKEN = 'exit 1';

const WEIGHTS = {
  edit: 5,
  write: 3,
  fetch: 3,
  deploy: 5,
  failDeploy: 2,
  rollBack: 2,
  restart: 2,
  move: 1,
  backUp: 2,
  restore: 2,
  restoreVolume: 2,
};
type Event = keyof typeof WEIGHTS;
const EVENTS = Object.entries(WEIGHTS).flatMap(([event, weight]) => Array<Event>(weight).fill(event as Event));

/** Throws the first breach of a rule, with the events that have led to it. */
export async function playFolder(t: TestContext, seed: number, events = 30): Promise<void> {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'swarm-folders-')));
  t.after(() => rmSync(home, { recursive: true }));
  const cluster = new FolderCluster(t, home, (files) => files['migrate'] !== BROKEN);
  const story = new Story(cluster, home, new SeededRandom(seed));
  await cluster.start();
  try {
    await story.play(events);
  } catch (cause) {
    throw new Error(`seed ${seed}: ${getErrorMessage(cause)}\nafter: ${story.log.join('; ')}`, { cause });
  } finally {
    await cluster.stop();
  }
}

class Story {
  readonly log: string[] = [];
  readonly #cluster: FolderCluster;
  readonly #commands: Commands;
  readonly #random: Random;
  /** Both have the same commit, but only the laptop has ignored files. */
  readonly #checkouts: Record<'laptop' | 'clone', string>;
  /** Whether some deploys have a second service. Without one, the managers learn late of the first write. */
  readonly #hasTool: boolean;
  readonly #ledger = new Ledger();
  /** By the numbers of good revisions. */
  readonly #releases = new Map<number, Tree>();
  readonly #sets: ({ id: string; snapshot: string | undefined } & Pick<Ledger, 'release' | 'writes'>)[] = [];
  #tasks: Task[] = [];

  constructor(cluster: FolderCluster, home: string, random: Random) {
    this.#cluster = cluster;
    this.#commands = new Commands(cluster);
    this.#random = random;
    this.#checkouts = { laptop: join(home, 'laptop'), clone: join(home, 'clone') };
    this.#hasTool = this.#pick([true, false]);
  }

  async play(events: number): Promise<void> {
    for (const checkout of Object.values(this.#checkouts))
      writeTree(checkout, {
        '.gitignore': GITIGNORE,
        'site/up/.gitkeep': '',
        'site/migrate': '',
        'site/index': 'first',
      });
    for (let count = 0; count <= events; count++) {
      const event = count === 0 ? 'deploy' : this.#pick(EVENTS);
      this.log.push(event);
      await this[event]();
      this.#tasks = await this.#commands.tasks();
      for (const task of this.#tasks) this.#ledger.check(readTree(this.#folderOf(task)));
    }
  }

  edit(): void {
    this.#save(this.#noted(this.#pick(PATHS)), this.#content('edit'));
  }
  write(): void {
    const [path, text] = [this.#noted(this.#pick(PATHS)), this.#content('task')];
    const write = { [path]: text };
    if (text === undefined && !(path in this.#served())) return;
    if (text === undefined) rmSync(join(this.#folderOf(), path));
    else writeTree(this.#folderOf(), write);
    this.#ledger.writes = { ...this.#ledger.writes, ...write };
  }
  fetch(): void {
    for (const [path, text] of Object.entries(this.#ledger.writes)) if (text !== undefined) this.#save(path, text);
  }

  async deploy(): Promise<void> {
    const checkout = this.#checkouts[this.#noted(this.#pick(['laptop', 'clone'] as const))];
    const ignored = Object.entries(this.#ledger.release).filter(([path]) => IGNORED.includes(path));
    const next = { ...Object.fromEntries(ignored), ...readTree(join(checkout, 'site')) };
    await this.#release(next, () => this.#commands.deploy(checkout, { withTool: this.#withTool() }));
  }
  async failDeploy(): Promise<void> {
    const { laptop } = this.#checkouts;
    const rollbackOnFailure = this.#noted(this.#pick(['rolled back', 'left'])) !== 'left';
    this.#save('migrate', BROKEN);
    const { revision } = await this.#commands.deploy(laptop, { withTool: this.#withTool(), rollbackOnFailure });
    assert.equal(revision?.state, 'failed', 'the hook has not run on the new files');
    this.#ledger.noteOffer(readTree(join(laptop, 'site')));
    this.#save('migrate', '');
  }
  async rollBack(): Promise<void> {
    const kept = [...this.#releases].filter(([number]) =>
      this.#commands.revisions.some((one) => one.number === number),
    );
    if (kept.length === 0) return;
    const [number, files] = this.#pick(kept);
    await this.#release(files, () => this.#commands.rollBack(this.#noted(number)));
  }
  restart(): void {
    const { id, node_id, service_name } = this.#pick(this.#tasks);
    this.#noted(service_name);
    this.#cluster.node(node_id).crashing.add(id);
  }
  async move(): Promise<void> {
    if (this.#commands.volume) await this.#commands.move();
  }

  async backUp(): Promise<void> {
    const { release, writes } = this.#ledger;
    const id = await this.#commands.backUp();
    this.#sets.push({ id, release, writes, snapshot: this.#commands.volume?.backup_status.last_snapshot });
  }
  async restore(): Promise<void> {
    if (this.#sets.length === 0) return;
    const { id, release, writes } = this.#pick(this.#sets);
    await this.#commands.restore(id);
    Object.assign(this.#ledger, { release, writes });
  }
  async restoreVolume(): Promise<void> {
    const set = this.#sets.find(({ snapshot }) => snapshot);
    if (!set?.snapshot) return;
    await this.#commands.restoreVolume(set.snapshot);
    this.#ledger.writes = set.writes;
  }

  async #release(next: Tree, command: () => Promise<Released>): Promise<void> {
    const before = this.#served();
    const { revision, warnings } = await command();
    assert.equal(revision?.state ?? 'succeeded', 'succeeded', revision?.message);
    if (revision) this.#releases.set(revision.number, next);
    this.#tasks = await this.#commands.tasks();
    this.#ledger.noteRelease(next, { before, after: this.#served(), warnings });
  }
  #save(path: string, text: string | undefined): void {
    const { laptop, clone } = this.#checkouts;
    for (const checkout of IGNORED.includes(path) ? [laptop] : [laptop, clone])
      writeTree(join(checkout, 'site'), { [path]: text });
  }
  #served(): Tree {
    return this.#tasks.length > 0 ? readTree(this.#folderOf()) : {};
  }
  #folderOf(task = must(this.#tasks[0], 'a task')): string {
    return this.#cluster.node(task.node_id).folderOf(task);
  }

  #withTool(): boolean {
    return this.#hasTool && this.#noted(this.#pick(['with tool', 'alone'])) !== 'alone';
  }
  /** Undefined: the file is deleted. */
  #content(by: string): string | undefined {
    const text = `${by}#${this.log.length}`;
    return this.#noted(this.#pick([text, text, text, undefined]));
  }
  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.int(items.length)] as Item;
  }
  #noted<Detail extends string | number | undefined>(detail: Detail): Detail {
    this.log.push(`${this.log.pop()} ${detail ?? 'deleted'}`);
    return detail;
  }
}
