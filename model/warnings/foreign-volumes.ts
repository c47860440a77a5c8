/** Finds volumes that another stack writes to. A fixed `name` causes that, if one file is deployed under two names. */
import { swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import { someOf } from '../../lib/some-of.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { hasDefault } from '../defaults.js';
import { builtStackOf } from '../image/built.js';
import { fullName, withoutDigest } from '../image/reference.js';
import { STACK_LABEL } from '../labels.js';
import { localVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isSoleUser, sharesName } from '../volume/binding.js';
import { lastingName, writesTo } from '../volume/names.js';
import { firstTaskOf } from '../volume/policy.js';
import type { Proposal, RuleAccess } from './proposal.js';

interface Overlap {
  volume: string;
  spec: ServiceSpec;
  before: ServiceSpec | null;
  /** A service of another stack. */
  writer: Service;
}

const stackOf = ({ labels }: ServiceSpec): string | undefined => labels[STACK_LABEL];

const volumesOf = (spec: ServiceSpec): string[] =>
  spec.task_template.container_spec.mounts.flatMap(
    ({ type, source }) => (type === 'volume' && lastingName(source, firstTaskOf(spec))) || [],
  );

function overlapsOf({ services }: Proposal, stored: readonly Service[]): Overlap[] {
  return services.flatMap(({ spec, before }) => {
    const others = stored.filter((other) => ![undefined, stackOf(spec)].includes(stackOf(other.spec)));
    return volumesOf(spec).flatMap((volume) =>
      others.flatMap((writer) => (writesTo(firstTaskOf(writer.spec), volume) ? { volume, spec, before, writer } : [])),
    );
  });
}

/** A reader, and a service with `x-shared`, get the warning only when they begin to mount the volume. */
export async function foreignVolumeWarnings(proposal: Proposal, { cluster, call }: RuleAccess): Promise<string[]> {
  const services = proposal.services.filter(({ spec }) => stackOf(spec) !== undefined && volumesOf(spec).length > 0);
  if (services.length === 0) return [];
  const listed = await collect((await cluster.listServices({ filters: {} }, call)).services);
  const stored = listed.map(({ service }) => service);
  const overlaps = overlapsOf({ services }, stored).filter(({ volume, spec, before }) => {
    const task = firstTaskOf(spec);
    return (
      !before || !volumesOf(before).includes(volume) || (writesTo(task, volume) && !sharesName(spec, volume, task))
    );
  });
  return [...groupBy(overlaps, ({ volume }) => volume)].map(([volume, own]) => {
    const writers = new Set(own.map(({ writer: { spec } }) => `${spec.name} of stack ${stackOf(spec)}`));
    const risk = own.some(isSecondServer) ? ' Two servers on the same files can destroy them.' : '';
    return `volume ${volume} is written by ${someOf([...writers])}.${risk} For separate data, give the volume another "name", or none`;
  });
}

/** Throws VOLUME_HAS_SERVER, with the defaults that have this refusal. Servers that have the volume already may stay. */
export async function checkNoSecondServer(
  proposal: Proposal,
  stored: readonly Service[],
  { cluster, call }: RuleAccess,
): Promise<void> {
  const found = overlapsOf(proposal, stored).find(
    (one) => isSecondServer(one) && !(one.before && isSecondServer({ ...one, spec: one.before })),
  );
  if (!found || !hasDefault(await cluster.getCluster({}, call), 'one_server_per_volume')) return;
  const { volume, spec, writer } = found;
  throw swarmError('VOLUME_HAS_SERVER', {
    volume,
    name: spec.name,
    other: writer.spec.name,
    stack: stackOf(writer.spec) ?? '',
  });
}

function isSecondServer({ volume, spec, writer }: Overlap): boolean {
  if (programOf(spec) !== programOf(writer.spec)) return false;
  const taken = foldersServedBy(writer.spec, volume);
  return (
    !sharesName(spec, volume, firstTaskOf(spec)) && foldersServedBy(spec, volume).some((one) => taken.includes(one))
  );
}

/** Returns the subpaths that a single task writes to. Replicas, jobs and volumes with a driver are made for sharing. */
function foldersServedBy(spec: ServiceSpec, volume: string): string[] {
  if (isJob(spec) || spec.mode.replicated?.replicas === 0) return [];
  const task = firstTaskOf(spec);
  const sources = localVolumes(task.spec).filter(
    (one) => lastingName(one, task) === volume && isSoleUser(spec, one, task),
  );
  return task.spec.container_spec.mounts
    .filter(({ source, read_only }) => !read_only && sources.includes(source))
    .map(({ volume_options }) => volume_options?.subpath ?? '');
}

/** Returns the image without its version, and without the stack for which a deploy has built it. */
function programOf({
  task_template: {
    container_spec: { image },
  },
}: ServiceSpec): string {
  const repository = fullName(withoutDigest(image)).replace(/:[^/]*$/, '');
  return builtStackOf(image) === undefined ? repository : repository.slice(repository.lastIndexOf('/'));
}
