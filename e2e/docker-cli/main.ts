import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { getErrorMessage } from '../../lib/errors.js';
import { CHECKOUT } from '../lab/programs.js';
import { stopSignal } from '../lab/signals.js';
import { reasonFor, type Meant } from './differences.js';
import { compareOutcomes } from './outcomes.js';
import { Side } from './side.js';
import { readStories, type Step, type Story } from './stories.js';

/*
 * Runs the same docker commands on a real Docker Swarm and on ours, and compares the results: `npm run compare:docker
 * [-- WORD...]`. See e2e/README.md.
 */

const FOLDER = join(CHECKOUT, 'e2e/docker-cli/stories');

/** Returns all stories, or those with one of the words in their chapter or title. */
function stories(words: readonly string[]): Story[] {
  const files = readdirSync(FOLDER).filter((file) => file.endsWith('.txt'));
  const all = files
    .sort()
    .flatMap((file) => readStories(basename(file, '.txt'), readFileSync(join(FOLDER, file), 'utf8')));
  const isMeant = ({ chapter, title }: Story): boolean =>
    words.length === 0 || words.some((word) => `${chapter}: ${title}`.toLowerCase().includes(word.toLowerCase()));
  return all.filter(isMeant);
}

class Comparison {
  readonly #sides: readonly [docker: Side, swarm: Side];
  /** How often each row of the table was needed. */
  readonly used = new Map<Meant, number>();

  constructor(sides: readonly [Side, Side]) {
    this.#sides = sides;
  }

  /** Runs a story. Returns the differences without a reason, as lines. */
  async tell(story: Story): Promise<string[]> {
    const lines: string[] = [];
    try {
      for (const step of story.steps) lines.push(...(await this.#step(step)));
    } finally {
      await Promise.all(this.#sides.map((side) => side.clean()));
    }
    return lines;
  }

  async #step(step: Step): Promise<string[]> {
    const [docker, swarm] = await Promise.all([this.#sides[0].run(step), this.#sides[1].run(step)]);
    if (!docker || !swarm) return [];
    const differences = compareOutcomes(docker, swarm).filter((difference) => {
      const meant = reasonFor(step.command, difference);
      if (meant) this.used.set(meant, (this.used.get(meant) ?? 0) + 1);
      return !meant;
    });
    if (differences.length === 0) return [];
    return [
      `${step.host} $ ${step.command}`,
      ...differences.flatMap(({ where, docker: a, swarm: b }) => [
        `  ${where}`,
        ...block('docker', a),
        ...block('ours', b),
      ]),
    ];
  }
}

function block(who: string, text: string | undefined): string[] {
  const lines = text === undefined ? ['(nothing)'] : text.replace(/\n$/, '').split('\n');
  return lines.map((line, i) => `    ${(i === 0 ? who : '').padEnd(7)} ${line}`);
}

async function main(args: readonly string[]): Promise<number> {
  const keep = args.includes('--keep');
  const chosen = stories(args.filter((arg) => arg !== '--keep'));
  const name = keep ? 'stories' : `stories-${process.pid}`;
  const up = await Promise.allSettled(
    (['docker', 'swarm'] as const).map((kind) => Side.up(kind, `${name}-${kind}`, { owned: !keep })),
  );
  const sides = up.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  let stopped = false;
  void stopSignal().then(() => (stopped = true));
  try {
    for (const one of up) if (one.status === 'rejected') throw one.reason;
    const comparison = new Comparison(sides as [Side, Side]);
    let failed = 0;
    for (const story of chosen) {
      if (stopped) return 1;
      const lines = await comparison.tell(story).catch((error: unknown) => [getErrorMessage(error)]);
      if (lines.length > 0) failed++;
      console.log(`${lines.length > 0 ? 'DIFFER' : 'agree '}  ${story.chapter}: ${story.title}`);
      for (const line of lines) console.log(`          ${line}`);
    }
    console.log(`\n${chosen.length - failed} of ${chosen.length} stories agree. Differences that are meant:`);
    for (const [{ reason }, count] of comparison.used) console.log(`  ${count} x ${reason}`);
    return failed > 0 || chosen.length === 0 ? 1 : 0;
  } finally {
    if (!keep) await Promise.all(sides.map((side) => side.down()));
  }
}

process.exitCode = await main(process.argv.slice(2));
