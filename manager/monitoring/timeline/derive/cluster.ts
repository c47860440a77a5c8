/** Timeline entries for the cluster object. For its tokens and keys, only the fact of a change is recorded. */
import { STACK_LABEL } from '../../../../model/labels.js';
import { nodeName } from '../../../../model/node/name.js';
import { hostsInMaintenance } from '../../../../model/route/maintenance.js';
import { differences } from '../../../../model/words/differences.js';
import {
  always,
  at,
  duration,
  hidden,
  list,
  mapping,
  message,
  plain,
  size,
  withDefault,
} from '../../../../model/words/rows.js';
import type { Cluster, ClusterSpec } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import type { Context, EventOf, Told } from './told.js';

const settings = message<ClusterSpec & Pick<Cluster, 'feature_level'>>({
  labels: at('labels', mapping()),
  task_history_retention_limit: at('task_history_limit', always),
  heartbeat_period: at('dispatcher_heartbeat', duration),
  alert_delay: at('alert_delay', duration),
  log_retention: message({
    max_age: at('keep_logs', duration),
    max_bytes: at('keep_logs_size', size),
    off: at('keep_logs_off'),
  }),
  node_cert_expiry: at('cert_expiry', duration),
  encryption_config: message({ auto_lock_managers: at('autolock') }),
  // The URLs and options of external CAs may contain credentials.
  external_cas: at(
    'external_ca',
    list(({ protocol }) => protocol),
  ),
  network_encryption: at('encryption', withDefault('unset', always)),
  defaults: at('defaults'),
  on_loss: at('on_loss', withDefault('inherit', always)),
  proxy: message({ image: at('proxy_image'), trusted_networks: at('proxy_trusted') }),
  acme: message({
    directory: at('acme_directory'),
    ca_certificate: at('acme_ca', (pem) => plain(Buffer.from(pem))),
    email: at('acme_email'),
    profile: at('acme_profile'),
    eab_id: at('acme_eab_id'),
    eab_key: hidden,
  }),
});
const settingsOf = ({ spec, feature_level }: Cluster) => ({ ...spec, feature_level });

/** Each function returns "" if the cluster has no such secret. */
const ROTATED: Readonly<Record<string, (cluster: Cluster) => string>> = {
  worker_token: ({ root_ca }) => root_ca.worker_join_token,
  manager_token: ({ root_ca }) => root_ca.manager_join_token,
  unlock_key: ({ unlock_key }) => unlock_key.toString('hex'),
  root: ({ root_ca }) => root_ca.digest,
};

export function ofCluster(event: EventOf<'cluster'>, { view }: Context): Told[] {
  const { object: now } = event;
  const subject = { kind: 'cluster', id: now.id, name: now.spec.name };
  if (event.action !== 'update') return event.action === 'create' ? [{ subject, type: 'cluster.created' }] : [];
  const { old } = event;
  const told: Told[] = [];
  if (old.recovered_at !== now.recovered_at) told.push({ subject, type: 'cluster.recovered' });
  if (now.last_outage && now.last_outage.to !== old.last_outage?.to) {
    const { from, to } = now.last_outage;
    told.push({ subject, type: 'cluster.outage', facts: { from, to }, affected: allNames(view) });
  }
  const purges = new Map(old.log_purges.map(({ service_name, until }) => [service_name, until]));
  for (const { service_name, until } of now.log_purges)
    if (purges.get(service_name) !== until) told.push(purged(view, service_name));
  const [had, has] = [hostsInMaintenance(old), hostsInMaintenance(now)];
  for (const host of has) if (!had.has(host)) told.push({ subject, type: 'maintenance.started', facts: { host } });
  for (const host of had) if (!has.has(host)) told.push({ subject, type: 'maintenance.ended', facts: { host } });
  const changed = differences(settings, settingsOf(old), settingsOf(now));
  if (changed.length > 0) told.push({ subject, type: 'cluster.updated', differences: changed });
  for (const [what, valueOf] of Object.entries(ROTATED)) {
    const [before, after] = [valueOf(old), valueOf(now)];
    if (before !== '' && after !== '' && before !== after)
      told.push({ subject, type: 'cluster.rotated', facts: { what } });
  }
  return told;
}

function purged({ services }: StoreView, name: string): Told {
  const service = services.byName(name);
  const subject = { kind: 'service', id: service?.id ?? '', name };
  return { subject, type: 'logs.purged', service: name, stack: service?.spec.labels[STACK_LABEL] ?? '' };
}

function allNames({ services, nodes }: StoreView): string[] {
  const names = [...services.values()].flatMap(({ spec }) => [spec.name, spec.labels[STACK_LABEL] ?? []]);
  return [...new Set([...names.flat(), ...[...nodes.values()].map((node) => nodeName(node))])].sort();
}
