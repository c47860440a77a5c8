/**
 * Validates a volume's policy (`x-backup`, `x-on-loss`, `x-shared`, `x-standby`) against its other settings, and
 * against the services that mount it.
 */
import { suggestion } from '../../lib/suggestion.js';
import { ADD_STACK_BACKUP } from '../../model/stack/backup.js';
import { methodOf } from '../../model/volume/methods/table.js';
import { SHARED_NEVER_EMPTY } from '../../model/volume/policy.js';
import { hasCommands, runnersOf, volumeKeysOf, whyUntracked } from '../convert/volume-policies.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { NEEDS_TARGET, type BackupConfig } from '../schema/volume-policy.js';
import { standbyFault } from './standby.js';

/** Reports at a YAML path, which also becomes the prefix of the message. */
interface Report {
  isRefused: (path: string) => boolean;
  problem: (code: ProblemCode, path: string, message: string) => void;
  warn: (path: string, message: string) => void;
}

const UNMOUNTED = 'it has no effect, since no service mounts the volume';

const isMounted = ({ services }: Project, key: string): boolean =>
  Object.values(services).some((service) => volumeKeysOf(service).includes(key));

export function checkVolumePolicies(project: Project, report: Report): void {
  for (const [key, volume] of Object.entries(project.volumes)) {
    const { 'x-on-loss': onLoss, 'x-backup': backup, 'x-shared': isShared } = volume;
    if (volume['x-standby']) checkStandby(project, key, report);
    if (!onLoss && !backup && !isShared) continue;
    const [lossPath, backupPath] = [`volumes.${key}.x-on-loss`, `volumes.${key}.x-backup`];
    const why = whyUntracked(volume);
    const lack = backup ? undefined : (why ?? whyUncovered(project, key));
    if (onLoss === 'restore' && lack !== undefined && !report.isRefused(backupPath))
      report.problem('MISSING', lossPath, `"restore" needs backups: ${lack}`);
    if (backup && !backup.to && !project.backup && !report.isRefused(`${backupPath}.to`))
      report.problem('MISSING', backupPath, NEEDS_TARGET);
    if (onLoss === 'empty' && isShared) report.problem('VALUE', lossPath, SHARED_NEVER_EMPTY);
    if (backup && why !== undefined) report.problem('VALUE', backupPath, `the volume cannot be backed up: ${why}`);
    if (!isMounted(project, key))
      report.warn(backup ? backupPath : onLoss ? lossPath : `volumes.${key}.x-shared`, UNMOUNTED);
    else if (backup) checkRunner(project, key, backup, report);
  }
}

function checkStandby(project: Project, key: string, { problem, warn }: Report): void {
  const path = `volumes.${key}.x-standby`;
  if (!isMounted(project, key)) return warn(path, UNMOUNTED);
  const why = project.source.isTemplate ? undefined : standbyFault(project, key);
  if (why !== undefined) problem('VALUE', path, `the volume cannot have a standby: ${why}`);
}

/** Returns why the top-level `x-backup` does not cover the volume, or undefined if it does. */
function whyUncovered({ backup, volumes }: Project, key: string): string | undefined {
  if (volumes[key]?.['x-backup'] === false) return 'remove "x-backup: false"';
  return backup ? undefined : ADD_STACK_BACKUP;
}

/** Checks that exactly one suitable service is known in whose task the backup's commands run. */
function checkRunner(project: Project, key: string, backup: BackupConfig, { problem, isRefused }: Report): void {
  const path = `volumes.${key}.x-backup`;
  const runners = runnersOf(key, project);
  const { service = runners.length === 1 ? runners[0] : undefined } = backup;
  if (service === undefined) {
    if (!hasCommands(backup) || isRefused(`${path}.service`)) return;
    const why =
      runners.length > 0
        ? `${runners.join(' and ')} mount the volume: name the one that runs the commands in "service"`
        : 'its commands need a service that keeps running, but only jobs mount the volume';
    return problem('MISSING', path, why);
  }
  if (project.source.isTemplate) return;
  if (!runners.includes(service)) return problem('REFERENCE', `${path}.service`, whyNoRunner(project, key, service));
  const { disable, test } = project.services[service]?.healthcheck ?? {};
  if (methodOf(backup).needsReady && !backup.ready && !backup.load_offline && (disable || test?.[0] === 'NONE'))
    problem('MISSING', path, `the health check of ${service} is off, so "ready" must say when "load" can run`);
}

function whyNoRunner({ services }: Project, key: string, name: string): string {
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  if (!service) return `there is no service "${name}"${suggestion(name, Object.keys(services))}`;
  return volumeKeysOf(service).includes(key)
    ? `${name} does not keep running, so no command can run in its task`
    : `${name} does not mount the volume`;
}
