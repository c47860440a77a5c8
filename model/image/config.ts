/** Reads the configuration of an image, which an engine or a registry has sent. */
import { ignoreSwarmError } from '../../lib/errors.js';
import type { FindImageVolumesRequest } from '../../proto/gen/swarm/v1/FindImageVolumesRequest.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { ClusterAccess } from '../cluster-access.js';
import { DEFAULT_HEALTH_INTERVAL } from '../service/monitor.js';

/** By the images' names in specifications. An image that could not be read is missing. */
export type ImageSummaries = ReadonlyMap<string, ImageVolumes>;

/** Anybody can push an image, so no field of `config` is trusted to have its type. */
export function summarizeImageConfig(image: string, config: unknown): ImageVolumes {
  const { Volumes, Env, StopSignal, Healthcheck } = toRecord(config);
  const { Test, Interval, StartPeriod } = toRecord(Healthcheck);
  const hasCheck = (toTexts(Test)[0] ?? 'NONE') !== 'NONE';
  const findVariable = (name: string): string =>
    toTexts(Env)
      .findLast((entry) => entry.startsWith(`${name}=`))
      ?.slice(name.length + 1) ?? '';
  return {
    image,
    targets: Object.keys(toRecord(Volumes)),
    check_interval: hasCheck ? toDuration(Interval) || DEFAULT_HEALTH_INTERVAL : 0,
    check_start_period: toDuration(StartPeriod),
    is_exact: true,
    stop_signal: typeof StopSignal === 'string' ? StopSignal : '',
    postgres_data: findVariable('PGDATA'),
    postgres_major: Number(/^\d\d?(?=$|\.)/.exec(findVariable('PG_MAJOR'))?.[0] ?? 0),
  };
}

const toRecord = (value: unknown): Record<string, unknown> =>
  typeof value === 'object' && !Array.isArray(value) ? { ...value } : {};
const toTexts = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
const toDuration = (value: unknown): number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value > 0 ? value : 0;

/** The answer only improves warnings, so a failed call counts as an empty answer. */
export async function fetchImageSummaries(
  { cluster, call }: ClusterAccess<'findImageVolumes'>,
  { images, lookups = [] }: Pick<FindImageVolumesRequest, 'images'> & Partial<FindImageVolumesRequest>,
): Promise<ImageSummaries> {
  if (images.length === 0) return new Map();
  const request = { images: [...new Set(images)], lookups };
  const found = await cluster.findImageVolumes(request, call).catch(ignoreSwarmError);
  return new Map(found?.images.map((summary) => [summary.image, summary]));
}
