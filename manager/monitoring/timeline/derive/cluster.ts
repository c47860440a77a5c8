/**
 * Derives entries of the cluster's event history (the timeline) from changes of the cluster object. For its tokens and
 * keys, only the fact of a change is recorded.
 *
 * The rules below say how a changed setting is shown. `at(name, format)` gives its display name and its format,
 * `message` groups nested fields, and `hidden` omits a setting. The format `always` shows any value, even zero or
 * false.
 */
import { getStoredShares } from '../../../../model/access/shares.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { getNodeName } from '../../../../model/node/name.js';
import { getMaintenanceHosts } from '../../../../model/route/maintenance.js';
import { diffSettings } from '../../../../model/words/differences.js';
import {
  always,
  at,
  duration,
  hidden,
  list,
  mapping,
  message,
  formatAny,
  size,
  withDefault,
} from '../../../../model/words/formatters.js';
import type { Cluster, ClusterSpec } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import type { DerivationContext, StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

const settingsDiffRules = message<ClusterSpec & Pick<Cluster, 'feature_level'>>({
  labels: at('labels', mapping()),
  task_history_retention_limit: at('task_history_limit', always),
  heartbeat_period: at('dispatcher_heartbeat', duration),
  alert_delay: at('alert_delay', duration),
  down_after: at('down_after', duration),
  default_backups_off: at('default_backups_off'),
  log_retention: message({
    max_age: at('keep_logs', duration),
    max_bytes: at('keep_logs_size', size),
    off: at('keep_logs_off'),
  }),
  node_cert_expiry: at('cert_expiry', duration),
  encryption_config: message({ auto_lock_managers: at('autolock') }),
  // Show only the protocol, because the URLs and options of external CAs may contain credentials.
  external_cas: at(
    'external_ca',
    list(({ protocol }) => protocol),
  ),
  network_encryption: at('encryption', withDefault('unset', always)),
  on_loss: at('on_loss', withDefault('inherit', always)),
  proxy: message({ image: at('proxy_image'), trusted_networks: at('proxy_trusted') }),
  acme: message({
    directory: at('acme_directory'),
    ca_certificate: at('acme_ca', (pem) => formatAny(Buffer.from(pem))),
    email: at('acme_email'),
    profile: at('acme_profile'),
    eab_id: at('acme_eab_id'),
    eab_key: hidden,
  }),
});
const getSettings = ({ spec, feature_level }: Cluster) => ({ ...spec, feature_level });

/** Each function returns "" if the cluster has no such secret. */
const ROTATABLE_SECRETS: Readonly<Record<string, (cluster: Cluster) => string>> = {
  worker_token: ({ root_ca }) => root_ca.worker_join_token,
  manager_token: ({ root_ca }) => root_ca.manager_join_token,
  unlock_key: ({ unlock_key }) => unlock_key.toString('hex'),
  root: ({ root_ca }) => root_ca.digest,
};

export function deriveClusterEntries(
  event: StoreEventOfKind<'cluster'>,
  { view }: DerivationContext,
): TimelineEntryDraft[] {
  const { object: current } = event;
  const subject = { kind: 'cluster', id: current.id, name: current.spec.name };
  if (event.action !== 'update') return event.action === 'create' ? [{ subject, type: 'cluster.created' }] : [];
  const { old } = event;
  const entries: TimelineEntryDraft[] = [];
  if (old.recovered_at !== current.recovered_at) entries.push({ subject, type: 'cluster.recovered' });
  if (current.last_outage && current.last_outage.to !== old.last_outage?.to) {
    const { from, to } = current.last_outage;
    entries.push({ subject, type: 'cluster.outage', facts: { from, to }, affected: listAllNames(view) });
  }
  const oldPurgeTimes = new Map(old.log_purges.map(({ service_name, until }) => [service_name, until]));
  for (const { service_name, until } of current.log_purges)
    if (oldPurgeTimes.get(service_name) !== until) entries.push(toPurgeEntry(view, service_name));
  const [hostsBefore, hostsAfter] = [getMaintenanceHosts(old), getMaintenanceHosts(current)];
  for (const host of hostsAfter)
    if (!hostsBefore.has(host)) entries.push({ subject, type: 'maintenance.started', facts: { host } });
  for (const host of hostsBefore)
    if (!hostsAfter.has(host)) entries.push({ subject, type: 'maintenance.ended', facts: { host } });
  entries.push(...listShareEntries('share.removed', old, current), ...listShareEntries('share.added', current, old));
  const changed = diffSettings(settingsDiffRules, getSettings(old), getSettings(current));
  if (changed.length > 0) entries.push({ subject, type: 'cluster.updated', differences: changed });
  for (const [what, getValue] of Object.entries(ROTATABLE_SECRETS)) {
    const [before, after] = [getValue(old), getValue(current)];
    if (before !== '' && after !== '' && before !== after)
      entries.push({ subject, type: 'cluster.rotated', facts: { what } });
  }
  return entries;
}

/** Returns an entry for each stack that has shares in `cluster` which it lacks in `other`. */
const listShareEntries = (
  type: 'share.added' | 'share.removed',
  cluster: Cluster,
  other: Cluster,
): TimelineEntryDraft[] =>
  cluster.shares.flatMap(({ stack, items }) => {
    const otherItems = getStoredShares(other, stack);
    const shares = items.filter((item) => !otherItems.includes(item)).join(', ');
    return shares === '' ? [] : { subject: { kind: 'stack', id: stack, name: stack }, type, stack, facts: { shares } };
  });

/** Returns the entry for a purge: the deletion of a service's stored logs. */
function toPurgeEntry({ services }: StoreView, name: string): TimelineEntryDraft {
  const service = services.byName(name);
  const subject = { kind: 'service', id: service?.id ?? '', name };
  return { subject, type: 'logs.purged', service: name, stack: service?.spec.labels[STACK_LABEL] ?? '' };
}

/** Returns the names of all services, stacks and nodes, since an outage of the cluster affects them all. */
function listAllNames({ services, nodes }: StoreView): string[] {
  const names = [...services.values()].flatMap(({ spec }) => [spec.name, spec.labels[STACK_LABEL] ?? []]);
  return [...new Set([...names.flat(), ...[...nodes.values()].map((node) => getNodeName(node))])].sort();
}
