/** Decides which of the data that an app upgrade may convert is in the backup sets of its stack. */
import type { ServiceSpec } from '../../proto/types.js';
import { formatDirectory } from '../directories/directory.js';
import { STACK_LABEL } from '../labels.js';
import { findUntrackedReason } from '../volume/policy.js';
import { listConvertibleData, type ConvertibleData } from './definition.js';

export interface UpgradeCoverage {
  covered: ConvertibleData[];
  /** Host folders, volumes with a driver or with `x-backup: false`, and the databases of other stacks. */
  uncovered: ConvertibleData[];
}

/** Presumes that the stack has `x-backup`. */
export function computeUpgradeCoverage(spec: ServiceSpec, neighbors: readonly ServiceSpec[]): UpgradeCoverage {
  const isCovered = (data: ConvertibleData): boolean =>
    data.owner.labels[STACK_LABEL] === spec.labels[STACK_LABEL] &&
    findUntrackedReason(data.owner, data.mount.source) === undefined &&
    !isExcluded(data);
  const data = listConvertibleData(spec, neighbors);
  return { covered: data.filter(isCovered), uncovered: data.filter((each) => !isCovered(each)) };
}

/**
 * Names the data that the sets lack, apart from the volumes that a user has excluded. A service without known data is
 * upgraded only because it is declared to convert some, such as a database outside the swarm.
 */
export function listUnbackedPlaces(spec: ServiceSpec, neighbors: readonly ServiceSpec[]): string[] {
  const { covered, uncovered } = computeUpgradeCoverage(spec, neighbors);
  if (covered.length + uncovered.length === 0) return ['its data'];
  const places = uncovered
    .filter((data) => !isExcluded(data))
    .map(({ mount }) => `the ${formatDirectory(mount.named)}`);
  return [...new Set(places)];
}

const isExcluded = ({ owner, mount }: ConvertibleData): boolean =>
  owner.stack_backup?.excluded.includes(mount.source) ?? false;
