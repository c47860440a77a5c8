/**
 * Builds the details that the web UI shows for one service: its settings, and the objects that it uses. `hasView` says
 * whether the web UI has a view of such an object to link to. `MirrorState` is the server's cache of the cluster state.
 */
import { parseTime } from '../../../lib/clock.js';
import { maskValue } from '../../../model/access/passwords.js';
import { withNetworkNames } from '../../../model/network/targets.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import { describeStoppedServices } from '../../../model/service/stopped.js';
import { diffServiceSpecs } from '../../../model/words/differences.js';
import type { PortConfig, Service, ServiceSpec, TaskSpec } from '../../../proto/types.js';
import type { Role } from '../../protocol/messages.js';
import type {
  AutoscaleSummary,
  MountSummary,
  PortSummary,
  CronScheduleSummary,
  ServiceDetails,
  ServiceSetting,
} from '../../protocol/services.js';
import { canSeeValue } from '../../../model/access/visible-keys.js';
import { findMemberWait, isMemberBroken } from '../../../model/disruption/member-wait.js';
import { isUpdating } from '../../../model/service/update-state.js';
import type { MirrorState } from '../mirror.js';

export function buildServiceDetails(service: Service, state: MirrorState, role: Role): ServiceDetails {
  const { spec, endpoint } = service;
  const { container_spec: container, networks } = spec.task_template;
  const serviceNames = new Set([...state.services.values()].map((other) => other.spec.name));
  const memberWait = findMemberWait(state.tasks.byService(service.id));
  return {
    createdAt: service.created_at,
    hasBeenChanged: service.previous_spec !== null,
    awaitsQuorum: isUpdating(service) && memberWait !== undefined && isMemberBroken(memberWait),
    replicas: spec.mode.replicated?.replicas ?? null,
    notes: listNotes(service),
    lastRun: service.job_status?.last_execution ?? '',
    schedule: toScheduleSummary(spec.schedule, service.schedule_status),
    autoUpdate: toScheduleSummary(spec.auto_update, service.auto_update_status),
    autoscale: toAutoscaleSummary(service),
    ports: (endpoint?.ports ?? []).map(toPortSummary),
    networks: networks.map(({ target }) => {
      const network = state.networks.get(target);
      return { name: network?.spec.name ?? target, hasView: network !== undefined };
    }),
    mounts: listMounts(spec.task_template),
    secrets: container.secrets.map(({ secret_name }) => secret_name),
    configs: container.configs.map(({ config_name }) => config_name),
    dependsOn: spec.depends_on.map(({ service: name }) => ({ name, hasView: serviceNames.has(name) })),
    settings: listSettings(withNetworkNames(spec, [...state.networks.values()]), role),
  };
}

/**
 * Lists all settings of the spec, as its differences from no spec at all. A value is null if the user's role may not
 * see it. `masked` is the value with its passwords hidden. The keys under `deploy` come last, as in most stack files.
 */
function listSettings(spec: ServiceSpec, role: Role): ServiceSetting[] {
  const rank = ({ key }: ServiceSetting): number => Number(key.startsWith('deploy.'));
  return diffServiceSpecs(null, spec)
    .map(({ key, new: value }) => {
      if (value === null || !canSeeValue(role, key)) return { key, value: null };
      const masked = maskValue(key, value);
      return { key, value, ...(masked !== value && { masked }) };
    })
    .sort((a, b) => rank(a) - rank(b));
}

function listNotes(service: Service): string[] {
  const { spec, schedule_status: runs, auto_update_status: checks, autoscale_status: scaling } = service;
  const notes = [
    service.stopped && describeStoppedServices([spec.name]),
    spec.schedule && runs?.skipped && `the last run was skipped: ${runs.skipped}`,
    service.run_skipped && 'a rollback restored this version, so the job was not run again',
    spec.auto_update && checks?.problem && `the last check for a newer image has failed: ${checks.problem}`,
    spec.autoscale && scaling?.problem && `autoscaling is currently not working: ${scaling.problem}`,
  ];
  return notes.flatMap((note) => note || []);
}

/**
 * Returns the schedule with its next time. `status.settled` is the time up to which the schedule has been handled, so
 * the next time is the first one after it. The next time is null while `status` still belongs to an earlier schedule.
 */
function toScheduleSummary(
  cron: string,
  status: { schedule: string; settled: string } | null,
): CronScheduleSummary | null {
  if (cron === '') return null;
  const next = status?.schedule === cron ? computeNextScheduledTime(cron, parseTime(status.settled)) : Infinity;
  return { times: cron, next: next === Infinity ? null : next };
}

function toAutoscaleSummary({ spec: { autoscale }, autoscale_status: last }: Service): AutoscaleSummary | null {
  return (
    autoscale && {
      min: autoscale.min,
      max: autoscale.max,
      cpuPercent: autoscale.cpu_percent,
      last: last?.scaled_at ? { at: last.scaled_at, from: last.from, to: last.to } : null,
    }
  );
}

function toPortSummary({ host_ip: ip, published_port, target_port, protocol, publish_mode }: PortConfig): PortSummary {
  const address = ip && (ip.includes(':') ? `[${ip}]:` : `${ip}:`);
  return {
    published: published_port === 0 ? '' : `${address}${published_port}`,
    target: protocol === 'tcp' ? String(target_port) : `${target_port}/${protocol}`,
    isOnHost: publish_mode === 'host',
  };
}

/**
 * Only local volumes have a view in the web UI, since the managers track only those. A templated name has none, since
 * it stands for several volumes.
 */
function listMounts(template: TaskSpec): MountSummary[] {
  const local = listLocalVolumes(template);
  return template.container_spec.mounts.map(({ type, source, target }) => ({
    name: source || (type === 'tmpfs' ? type : 'anonymous'),
    hasView: local.includes(source) && !source.includes('{{'),
    target,
  }));
}
