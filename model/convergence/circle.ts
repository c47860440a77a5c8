/** Finds services that may be stuck because each gets healthy only by reaching another. Pure. */
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';

/** MinIO writes its members as "minio{1...4}". */
const RANGE = /([\w.-]*)\{(\d{1,2})\.\.\.(\d{1,2})\}/g;

const expandRange = (_text: string, prefix: string, first: string, last: string): string =>
  Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => `${prefix}${Number(first) + index}`).join(' ');

function mentions({ task_template: caller }: ServiceSpec, { name, task_template: callee }: ServiceSpec): boolean {
  const { env, command, args, healthcheck } = caller.container_spec;
  const text = [...env, ...command, ...args, ...(healthcheck?.test ?? []), ...(caller.ready?.command ?? [])].join(' ');
  const words: readonly string[] = text.replace(RANGE, expandRange).match(/[\w.-]+/g) ?? [];
  const names = [name, callee.container_spec.hostname, ...callee.networks.flatMap(({ aliases }) => aliases)];
  return names.some((each) => words.includes(each) || words.includes(`tasks.${each}`));
}

/** Returns the names of those `stuck` services that name themselves through others. */
export function findCircle(stuck: readonly ServiceSpec[]): string[] {
  const callees = new Map(
    stuck.map((spec) => [spec, stuck.filter((other) => other !== spec && mentions(spec, other))] as const),
  );
  const reachesItself = (spec: ServiceSpec): boolean => {
    const reached = new Set(callees.get(spec));
    for (const other of reached) for (const next of callees.get(other) ?? []) reached.add(next);
    return reached.has(spec);
  };
  return stuck.filter(reachesItself).map(({ name }) => name);
}

export const describeCircle = (names: readonly string[]): string =>
  `${formatShortList(names)} may wait for each other: in this swarm, a name leads only to healthy tasks. ` +
  `Use "swarm update --defaults latest", or let them call names such as 1.tasks.${names[0]}`;
