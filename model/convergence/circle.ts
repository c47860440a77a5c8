/** Finds services that may be stuck because each gets healthy only by reaching another. Pure. */
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';

/** MinIO writes its members as "minio{1...4}". */
const RANGE = /(?<![\w.-])([\w.-]*)\{(\d{1,2})\.\.\.(\d{1,2})\}/g;

const expandRange = (_text: string, prefix: string, first: string, last: string): string =>
  Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => `${prefix}${Number(first) + index}`).join(' ');

function listCallees(caller: ServiceSpec, services: readonly ServiceSpec[]): ServiceSpec[] {
  const { container_spec: container, ready } = caller.task_template;
  const checks = [...(container.healthcheck?.test ?? []), ...(ready?.command ?? [])];
  const text = [...container.env, ...container.command, ...container.args, ...checks].join(' ');
  const words = new Set(text.replace(RANGE, expandRange).match(/[\w.-]+/g));
  const isNamed = ({ name, task_template: { container_spec, networks } }: ServiceSpec): boolean =>
    [name, container_spec.hostname, ...networks.flatMap(({ aliases }) => aliases)].some(
      (each) => words.has(each) || words.has(`tasks.${each}`),
    );
  return services.filter((service) => service !== caller && isNamed(service));
}

/** Returns the names of those `stuck` services that name themselves through others. */
export function findCircle(stuck: readonly ServiceSpec[]): string[] {
  const callees = new Map(stuck.map((spec) => [spec, listCallees(spec, stuck)]));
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
