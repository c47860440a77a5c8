/** Judges whether the use of memory, files and disks levels off. README.md says what that can and cannot show. */
import { formatBytes, formatWait } from '../../lib/format.js';
import { percentile } from '../load/report.js';
import type { Gauge, Sample } from './gauges.js';
import type { Measurements } from './sampler.js';
import type { Verdict } from './verdict.js';

const MIB = 2 ** 20;

/** The soak's value of `--keep-logs-size`. */
export const KEPT_LOGS_BYTES = 2 * MIB;

interface Rule {
  name: string;
  show: (value: number) => string;
  /**
   * `growth`: from the middle third of a series to its last. `creep`: a smaller growth, if each of the last three sixths
   * has it. `most`: for every sample. `stays`: for the floor of each sixth.
   */
  limit: { growth: number; creep?: number } | { stays?: number; most?: number };
}

const formatSize = (value: number): string => formatBytes(value, { round: (each) => each.toFixed(1) });

/** Each growth is a little more than what the gauge varies by in a run without a leak. */
const RULES: Record<Gauge, Rule> = {
  // A manager that becomes the leader takes more from then on, and V8 grows and shrinks its young generation.
  memory: { name: 'memory of swarmd', show: formatSize, limit: { growth: 48 * MIB, creep: 5 * MIB } },
  files: { name: 'open files of swarmd', show: String, limit: { growth: 8 } },
  containers: { name: 'containers', show: String, limit: { growth: 4 } },
  volumes: { name: 'volumes', show: String, limit: { growth: 4 } },
  // While LevelDB compacts, it has the old files, with the lines that are being evicted, beside the new ones.
  logs: { name: 'kept logs', show: formatSize, limit: { stays: 1.25 * KEPT_LOGS_BYTES, most: 3 * KEPT_LOGS_BYTES } },
  // The receiver of the method `postgres` empties its volume when that has 256 MiB.
  archive: { name: 'received log of PostgreSQL', show: formatSize, limit: { most: 384 * MIB } },
  state: { name: 'other state of swarmd', show: formatSize, limit: { growth: 8 * MIB } },
  engine: { name: 'disk of the engine', show: formatSize, limit: { growth: 16 * MIB } },
};

/** A series is judged if it spans this part of the run, and has so many samples. */
const LONG_PART = 0.6;
const SAMPLES_MIN = 9;
/** A manager and another daemon. */
const SERIES_MIN = 2;

/** Returns the lower quartile. A leak lifts it, but a deploy under way or garbage that waits does not. */
const computeFloor = (samples: readonly Sample[]): number =>
  percentile(
    samples.map(({ value }) => value).sort((a, b) => a - b),
    25,
  );

/** Cuts a series into so many parts, and returns the floor of each. */
function computeFloors(samples: readonly Sample[], parts: number): number[] {
  const findEdge = (part: number): number => Math.round((part * samples.length) / parts);
  return Array.from({ length: parts }, (_, part) => computeFloor(samples.slice(findEdge(part), findEdge(part + 1))));
}

const computeSpan = (samples: readonly Sample[]): number => (samples.at(-1)?.at ?? 0) - (samples[0]?.at ?? 0);

/** Returns the samples of each host, and of each life of its daemon. */
function groupSeries(samples: readonly Sample[]): Map<string, Sample[]> {
  const series = new Map<string, Sample[]>();
  for (const sample of samples) {
    const key = `${sample.host} ${sample.life}`;
    series.getOrInsert(key, []).push(sample);
  }
  return series;
}

function judgeSeries({ show, limit }: Rule, samples: readonly Sample[]): { text: string; isLevel: boolean } {
  const host = samples[0]?.host ?? '';
  if (!('growth' in limit)) {
    const peak = Math.max(...samples.map(({ value }) => value));
    const floor = Math.max(...computeFloors(samples, 6));
    const isLevel = floor <= (limit.stays ?? Infinity) && peak <= (limit.most ?? Infinity);
    return { text: `${host} ${show(floor)} (peak ${show(peak)})`, isLevel };
  }
  const [, before = 0, after = 0] = computeFloors(samples, 3);
  const sixths = computeFloors(samples, 6).slice(2);
  const creeps = sixths.slice(1).every((floor, index) => floor - (sixths[index] ?? 0) > (limit.creep ?? Infinity));
  const course = creeps ? sixths : [before, after];
  const lived = samples[0]?.life ? ` (lived ${formatWait(computeSpan(samples))})` : '';
  return {
    text: `${host} ${course.map(show).join(' to ')}${lived}`,
    isLevel: !creeps && after - before <= limit.growth,
  };
}

function describeLimit({ show, limit }: Rule): string {
  if (!('growth' in limit)) {
    const parts = [limit.stays && `stay at ${show(limit.stays)}`, limit.most && `reach ${show(limit.most)}`];
    return `may ${parts.filter(Boolean).join(', and ')}`;
  }
  return `may grow by ${show(limit.growth)}${limit.creep ? `, but not by ${show(limit.creep)} in each sixth` : ''}`;
}

export function judgeLevels({ samples, errors }: Measurements): Verdict {
  const isLong = (series: Sample[]): boolean =>
    series.length >= SAMPLES_MIN && computeSpan(series) >= LONG_PART * computeSpan(samples);
  const claim = 'Memory, open files, containers and disks level off';
  const verdict: Verdict = { claim, facts: [], objections: [...new Set(errors)] };
  for (const [gauge, rule] of Object.entries(RULES)) {
    const { name } = rule;
    const series = [...groupSeries(samples.filter((sample) => sample.gauge === gauge)).values()];
    const judged = series.filter(isLong).map((each) => judgeSeries(rule, each));
    verdict.facts.push(`${name} (${describeLimit(rule)}): ${judged.map(({ text }) => text).join(', ')}`);
    if (judged.length < SERIES_MIN) verdict.objections.push(`${name}: too few hosts were seen for long enough`);
    verdict.objections.push(...judged.flatMap(({ text, isLevel }) => (isLevel ? [] : `${name}: ${text}`)));
  }
  return verdict;
}
