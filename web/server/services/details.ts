/** Builds the details that the web UI shows for one service: its settings, and the objects that it uses. */
import { parseTime } from '../../../lib/clock.js';
import { maskedValue } from '../../../model/access/passwords.js';
import { withNetworkNames } from '../../../model/network/targets.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { nextTime } from '../../../model/service/schedule.js';
import { stoppedNote } from '../../../model/service/stopped.js';
import { serviceDifferences } from '../../../model/words/differences.js';
import type { PortConfig, Service, ServiceSpec, TaskSpec } from '../../../proto/types.js';
import type { Role } from '../../protocol/messages.js';
import type { Autoscale, Mount, Port, Schedule, ServiceDetails, Setting } from '../../protocol/services.js';
import { maySee } from '../../../model/access/open-keys.js';
import type { State } from '../mirror.js';

export function serviceDetails(service: Service, state: State, role: Role): ServiceDetails {
  const { spec, endpoint } = service;
  const { container_spec: container, networks } = spec.task_template;
  const names = new Set([...state.services.values()].map((other) => other.spec.name));
  return {
    createdAt: service.created_at,
    hasBeenChanged: service.previous_spec !== null,
    replicas: spec.mode.replicated?.replicas ?? null,
    notes: notesOf(service),
    lastRun: service.job_status?.last_execution ?? '',
    schedule: scheduleOf(spec.schedule, service.schedule_status),
    autoUpdate: scheduleOf(spec.auto_update, service.auto_update_status),
    autoscale: autoscaleOf(service),
    ports: (endpoint?.ports ?? []).map(portOf),
    networks: networks.map(({ target }) => {
      const network = state.networks.get(target);
      return { name: network?.spec.name ?? target, hasView: network !== undefined };
    }),
    mounts: mountsOf(spec.task_template),
    secrets: container.secrets.map(({ secret_name }) => secret_name),
    configs: container.configs.map(({ config_name }) => config_name),
    dependsOn: spec.depends_on.map(({ service: name }) => ({ name, hasView: names.has(name) })),
    settings: settingsOf(withNetworkNames(spec, [...state.networks.values()]), role),
  };
}

/** The `deploy` keys come last, as in most stack files. */
function settingsOf(spec: ServiceSpec, role: Role): Setting[] {
  const rank = ({ key }: Setting): number => Number(key.startsWith('deploy.'));
  return serviceDifferences(null, spec)
    .map(({ key, new: value }) => {
      if (value === null || !maySee(role, key)) return { key, value: null };
      const masked = maskedValue(key, value);
      return { key, value, ...(masked !== value && { masked }) };
    })
    .sort((a, b) => rank(a) - rank(b));
}

function notesOf(service: Service): string[] {
  const { spec, schedule_status: runs, auto_update_status: checks, autoscale_status: scaling } = service;
  const notes = [
    service.stopped && stoppedNote([spec.name]),
    spec.schedule && runs?.skipped && `the last run was skipped: ${runs.skipped}`,
    service.run_skipped && 'a rollback restored this version, so the job was not run again',
    spec.auto_update && checks?.problem && `the last check for a newer image has failed: ${checks.problem}`,
    spec.autoscale && scaling?.problem && `autoscaling is currently not working: ${scaling.problem}`,
    service.zone_warning,
  ];
  return notes.flatMap((note) => note || []);
}

function scheduleOf(times: string, status: { schedule: string; settled: string } | null): Schedule | null {
  if (times === '') return null;
  const next = status?.schedule === times ? nextTime(times, parseTime(status.settled)) : Infinity;
  return { times, next: next === Infinity ? null : next };
}

function autoscaleOf({ spec: { autoscale }, autoscale_status: last }: Service): Autoscale | null {
  return (
    autoscale && {
      min: autoscale.min,
      max: autoscale.max,
      cpuPercent: autoscale.cpu_percent,
      last: last?.scaled_at ? { at: last.scaled_at, from: last.from, to: last.to } : null,
    }
  );
}

function portOf({ host_ip: ip, published_port, target_port, protocol, publish_mode }: PortConfig): Port {
  const address = ip && (ip.includes(':') ? `[${ip}]:` : `${ip}:`);
  return {
    published: published_port === 0 ? '' : `${address}${published_port}`,
    target: protocol === 'tcp' ? String(target_port) : `${target_port}/${protocol}`,
    isOnHost: publish_mode === 'host',
  };
}

/**
 * Only local volumes have a view, since the managers track only those. A templated name has none, since it stands for
 * several volumes.
 */
function mountsOf(template: TaskSpec): Mount[] {
  const local = localVolumes(template);
  return template.container_spec.mounts.map(({ type, source, target }) => ({
    name: source || (type === 'tmpfs' ? type : 'anonymous'),
    hasView: local.includes(source) && !source.includes('{{'),
    target,
  }));
}
