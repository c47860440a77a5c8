/** Edits the file of a running stack, and checks each deploy against one of the same file to an empty cluster. */
import { isDeepStrictEqual } from 'node:util';
import { must } from '../../../lib/assert.js';
import type { StackSpecs } from '../../../stackfiles/stack-specs.js';
import { rule } from '../../context.js';
import { EXCEPTIONS, type Exception } from './exceptions.js';
import type { Edit, StackFile } from './keys.js';
import { differences, pictureOf, type Picture } from './picture.js';
import { SHOP, specsOf } from './shop.js';
import { Site, type Result } from './site.js';

/** `void`: the edit means nothing, or the file is refused. `failed`: it also fails on an empty cluster. */
export type Outcome = 'void' | 'refused' | 'failed' | 'deployed';

const told = ({ end, message }: Result): string => `${end}: ${message}`;

export class Story {
  /** What is deployed. */
  file: StackFile = SHOP;
  readonly #seed: number;
  #site: Site;

  static async begin(seed: number): Promise<Story> {
    return new Story(seed, await siteWith(SHOP, seed));
  }
  private constructor(seed: number, site: Site) {
    this.#seed = seed;
    this.#site = site;
  }

  /** Throws a Violation. If the edit can be deployed and `keeps` is set, it stays. */
  async try(edit: Edit, keeps: boolean): Promise<Outcome> {
    const specs = specsOf(edit.file);
    if (!specs || specs.services.length === 0 || isDeepStrictEqual(specs, specsOf(this.file))) return 'void';
    const site = this.#site;
    const before = { picture: pictureOf(site.cluster), revision: site.goodRevision };
    const result = await site.deploy(specs);
    if (result.end === 'refused') {
      expectSame('a refusal changes nothing', site, before.picture, []);
      return 'refused';
    }
    const fresh = await Site.found(this.#seed);
    const alone = await fresh.deploy(specs);
    const allowed = (after: Exception['after']): Exception[] =>
      EXCEPTIONS.filter((one) => one.after === after && one.keys.test(edit.path));
    const works = result.end !== 'failed' && alone.end === 'succeeded';
    let isExact: boolean;
    if (works) {
      isExact = expectSame('A then B gives B', site, pictureOf(fresh.cluster), allowed('deploy'));
      await this.#checkRepetition(specs);
    } else {
      const ends = `${told(result)}; alone ${told(alone)}`;
      const isMeant = allowed('deploy').some(({ differs }) => differs.test(ends));
      isExact = result.end === alone.end;
      rule(isExact || isMeant, 'A then B ends as B does', () => ends);
    }
    if (result.end !== 'unchanged') {
      const back = await site.rollBack(before.revision);
      rule(back.end === 'succeeded' || back.end === 'unchanged', 'a rollback succeeds', () => told(back));
      isExact = expectSame('a rollback gives A', site, before.picture, allowed('rollback')) && isExact;
    }
    if (works && keeps) this.file = edit.file;
    // The story continues with the past of its cluster, unless an exception has left traces there.
    if (!isExact) this.#site = works && keeps ? fresh : await siteWith(this.file, this.#seed);
    else if (works && keeps) {
      const again = await site.deploy(specs);
      rule(again.end === 'succeeded' || again.end === 'unchanged', 'B succeeds after a rollback', () => told(again));
      expectSame('B gives the same after a rollback', site, pictureOf(fresh.cluster), []);
    }
    return works ? 'deployed' : 'failed';
  }

  async #checkRepetition(specs: StackSpecs): Promise<void> {
    const { cluster } = this.#site;
    const creations = (): number =>
      cluster.hosts.flatMap(({ engine }) => engine.calls).filter((call) => call === 'create').length;
    const before = creations();
    const again = await this.#site.deploy(specs);
    rule(again.end === 'unchanged', 'B again changes nothing', () => told(again));
    rule(creations() === before, 'B again changes nothing', () => 'a container was created');
  }
}

async function siteWith(file: StackFile, seed: number): Promise<Site> {
  const site = await Site.found(seed);
  const result = await site.deploy(must(specsOf(file), 'a valid stack file'));
  rule(result.end === 'succeeded', 'the first deploy succeeds', () => told(result));
  return site;
}

/** Returns false if it took an exception. */
function expectSame(name: string, { cluster }: Site, wanted: Picture, allowed: readonly Exception[]): boolean {
  const all = differences(pictureOf(cluster), wanted);
  const unmeant = all.filter((line) => !allowed.some(({ differs }) => differs.test(line)));
  rule(unmeant.length === 0, name, () => unmeant.join('\n'));
  return all.length === 0;
}
