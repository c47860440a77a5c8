/**
 * Renders the DNS zones that the swarm manages, and the DNS names in them. A DNS name is "kept" if the swarm keeps its
 * records pointing at the nodes that serve HTTP routes, and "unused" if nothing needs it any more and its records will
 * soon be deleted. A node's `obstacle` is the reason why its addresses should not be published, or "".
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatWait } from '../../lib/format.js';
import { formatHumanDuration } from '../../lib/human.js';
import { formatShortList } from '../../lib/short-list.js';
import type { MethodResponse } from '../../model/cluster-api.js';
import {
  ADDRESS_LABEL,
  computeRepublishTime,
  isPrivateAddress,
  listPublishedAddresses,
} from '../../model/dns/addresses.js';
import { adviseOnDnsName } from '../../model/dns/advice.js';
import { isPrivateHost } from '../../model/route/hosts.js';
import type { DnsName } from '../../proto/gen/swarm/v1/DnsName.js';
import type { DnsNodeReport } from '../../proto/gen/swarm/v1/DnsNodeReport.js';
import type { DnsRecord } from '../../proto/gen/swarm/v1/DnsRecord.js';
import type { TakeDnsNameResponse } from '../../proto/gen/swarm/v1/TakeDnsNameResponse.js';
import type { DnsZone } from '../../proto/types.js';
import type { ListColumn } from './list.js';

type DnsNameRow = DnsName & { zone: DnsZone };

const ADVICE_LINES_MAX = 10;

export const toDnsNameRows = (zones: readonly DnsZone[]): DnsNameRow[] =>
  zones.flatMap((zone) => zone.status.names.map((name) => ({ ...name, zone })));

/** While calls to the DNS provider fail, it is unknown which records the provider serves. */
const getDisplayState = ({ state, zone }: DnsNameRow): string =>
  state === 'kept' && zone.status.failure ? 'unknown' : state;

const formatAddresses = (row: DnsNameRow): string =>
  ['kept', 'unused'].includes(getDisplayState(row)) ? listPublishedAddresses(row.zone.status.addresses).join(', ') : '';

export const dnsNameColumns: ListColumn<DnsNameRow>[] = [
  { key: 'ID', header: 'ID', value: ({ name }) => name, extra: true },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'State', header: 'STATE', value: getDisplayState },
  { key: 'Addresses', header: 'ADDRESSES', value: formatAddresses },
  { key: 'Detail', header: 'DETAIL', value: ({ detail }) => detail },
  { key: 'Zone', header: 'ZONE', value: ({ zone }) => zone.spec.name, extra: true },
  { key: 'Provider', header: 'PROVIDER', value: ({ zone }) => zone.spec.access.provider, extra: true },
];

/** Returns each zone's settings, and a line for each problem that needs attention. */
export function listZoneNotes({ zones, nodes }: MethodResponse<'listDnsZones'>, now: Millis): string[] {
  const advice = toDnsNameRows(zones).map(adviseOnDnsName).filter(Boolean);
  const zonesWithAddresses = zones.filter(({ status }) => status.addresses.length > 0);
  const nodesByProblem = Map.groupBy(zonesWithAddresses.length > 0 ? nodes : [], (node) =>
    describeNodeProblem(node, zonesWithAddresses, now),
  );
  return [
    ...zones.flatMap((zone) => [describeZoneSettings(zone), ...listZoneProblems(zone, now)]),
    ...[...nodesByProblem].flatMap(([problem, reports]) =>
      problem ? `${formatShortList(reports.map((entry) => entry.node_name))} ${problem}` : [],
    ),
    ...advice.slice(0, ADVICE_LINES_MAX),
    ...(advice.length > ADVICE_LINES_MAX ? [`… and ${advice.length - ADVICE_LINES_MAX} more`] : []),
  ];
}

/**
 * Summarizes a zone's settings in one line. The swarm manages the DNS names in `names`, and also the host names of all
 * routes if `keeps` is 'routes'. `deploy_names` are the DNS names that users with the role `deploy` may use for their
 * routes. `proxied` means that new names are behind Cloudflare's proxy.
 */
function describeZoneSettings({ spec: { name, access, keeps, names, ttl, proxied, deploy_names } }: DnsZone): string {
  const managedNames = [...(keeps === 'routes' ? ['the hosts of routes'] : []), ...names];
  const summary =
    managedNames.length > 0 ? `keeps ${formatShortList(managedNames)} with a TTL of ${ttl}s` : 'keeps no addresses';
  const allowed = deploy_names.length > 0 ? `. The role deploy may take ${formatShortList(deploy_names)}` : '';
  return `Zone ${name} (${access.provider}${proxied ? ', proxied' : ''}) ${summary}${allowed}`;
}

function listZoneProblems({ spec, status }: DnsZone, now: Millis): string[] {
  const published = listPublishedAddresses(status.addresses);
  const isUnreachable = published.length > 0 && published.every(isPrivateAddress) && !isPrivateHost(spec.name);
  const formatAge = (): string => formatHumanDuration(now - parseTime(status.failing_since)).toLowerCase();
  return [
    ...(status.failure ? [`Its provider has failed for ${formatAge()}: ${status.failure}`] : []),
    ...(isUnreachable ? [`Its addresses are private. Behind NAT, give the nodes the label ${ADDRESS_LABEL}`] : []),
  ];
}

/** Returns why the node is missing from DNS, or why it should not be there. Returns "" if nothing is wrong. */
function describeNodeProblem({ addresses, obstacle }: DnsNodeReport, zones: readonly DnsZone[], now: Millis): string {
  const entries = zones.flatMap(({ status }) => status.addresses.filter((entry) => addresses.includes(entry.address)));
  if (entries.some((entry) => entry.is_published)) return obstacle && `stays in DNS, although ${obstacle}`;
  const timeUntilRepublish = Math.max(...entries.map(computeRepublishTime)) - now;
  const problem =
    obstacle ||
    (timeUntilRepublish > 0 ? `it has failed lately, and returns in ${formatWait(timeUntilRepublish)}` : '');
  return problem && `gets no visitors: ${problem}`;
}

const createRecordFormatter = (sign: string) => (record: DnsRecord) =>
  `  ${sign} ${record.name} ${record.type} ${record.value} (${record.proxied ? 'proxied' : `TTL ${record.ttl}s`})\n`;

/**
 * Renders the changes to a zone when the swarm takes over a name that has other records. `hidden` are wildcard records
 * that stay, but no longer apply to the name.
 */
export const renderTakeoverPlan = ({ zone, remove, add, hidden }: TakeDnsNameResponse): string =>
  [
    `In the zone ${zone}:\n`,
    ...remove.map(createRecordFormatter('-')),
    ...add.map(createRecordFormatter('+')),
    ...(hidden.length > 0
      ? ['These stay, but no longer answer for this name:\n', ...hidden.map(createRecordFormatter(' '))]
      : []),
  ].join('');
