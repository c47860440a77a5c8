/**
 * The table of HTTP routes. A route leads from a host name and a path to a service, or redirects. A route's problem, if
 * any, is shown below its row. A route's `rules` are options such as allowed networks, basic authentication and a rate
 * limit.
 */
import './routes.css';
import { ExternalLink } from 'lucide-preact';
import { formatErrorRate, formatLatency } from '../../../lib/response-stats.js';
import type { RouteSummary } from '../../protocol/routes.js';
import { urls } from '../router.js';
import { findServiceByName, traffic, type Answers } from '../link/cluster.js';
import { StatusBadge, Tag } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { BreakableAddress, RelativeTime, Sentence } from '../ui/text.js';
import { formatRounded } from '../ui/format.js';
import { getCertificateStatus, getRouteStatus } from './route-status.js';

const ROWS_MAX = 25;

function NameCell({ route }: { route: RouteSummary }) {
  const { name, url, target, rules } = route;
  return (
    <>
      {url ? (
        <a class="name" href={url} target="_blank" rel="noreferrer">
          <BreakableAddress text={name} />
          <ExternalLink />
        </a>
      ) : (
        <span class="name">
          <BreakableAddress text={name} />
        </span>
      )}
      {'redirect' in target && (
        <div class="soft small">
          redirects to <BreakableAddress text={target.redirect} />
        </div>
      )}
      {rules.length > 0 && (
        <div class="routes-rules soft small">
          {rules.map((rule) => (
            <span key={rule} class="clip" title={rule}>
              {rule}
            </span>
          ))}
        </div>
      )}
      <InlineStats route={route} />
    </>
  );
}

/**
 * The reverse proxies count requests, errors and latency (`Answers`) by service, so all routes of a service show the
 * same statistics.
 */
const getRequestStats = ({ service, target }: RouteSummary): Answers | null | undefined =>
  'redirect' in target ? undefined : traffic.value.get(service);

const formatRequestRate = ({ requests, seconds }: Answers): string => `${formatRounded(requests / seconds)}/s`;

function StatCell({ route, format }: { route: RouteSummary; format: (stats: Answers) => string }) {
  const stats = getRequestStats(route);
  return <>{stats && format(stats)}</>;
}

/** Shows the request statistics below the route's name, when the screen has no room for their columns. */
function InlineStats({ route }: { route: RouteSummary }) {
  const stats = getRequestStats(route);
  if (!stats) return null;
  return (
    <div class="routes-figures soft small">
      {stats.requests === 0 ? (
        'no requests'
      ) : (
        <>
          <span>{formatRequestRate(stats)}</span> <span>{formatErrorRate(stats)} errors</span>{' '}
          <span>{formatLatency(stats)}</span>
        </>
      )}
    </div>
  );
}

const createStatColumn = (header: string, format: (stats: Answers) => string): DataTableColumn<RouteSummary> => ({
  header,
  class: 'routes-figure number',
  cell: (route) => <StatCell route={route} format={format} />,
});

const StateCell = ({ route }: { route: RouteSummary }) => <StatusBadge {...getRouteStatus(route)} />;

function TasksCell({ route }: { route: RouteSummary }) {
  const { service, target } = route;
  if ('redirect' in target) return null;
  const canaryPercent = findServiceByName(service)?.canaryPercent ?? null;
  return (
    <span class="row routes-tasks">
      <span>
        {target.serving}/{target.wanted} <span class="soft">at port {target.port}</span>
      </span>
      {canaryPercent !== null && <Tag tone="busy">{canaryPercent}% to canaries</Tag>}
    </span>
  );
}

const Issuer = ({ name }: { name: string }) => (
  <div class="clip" title={name}>
    {name}
  </div>
);

const SERVICE_COLUMN: DataTableColumn<RouteSummary> = {
  header: 'Service',
  class: 'routes-service wide-only',
  cell: ({ service }) => <a href={urls.service(service)}>{service}</a>,
};

const COLUMNS: readonly DataTableColumn<RouteSummary>[] = [
  { header: 'Route', class: 'routes-name', cell: (route) => <NameCell route={route} /> },
  SERVICE_COLUMN,
  { header: 'State', cell: (route) => <StateCell route={route} /> },
  createStatColumn('Requests', formatRequestRate),
  createStatColumn('Errors', formatErrorRate),
  createStatColumn('Latency', formatLatency),
  { header: 'Tasks', class: 'wide-only', cell: (route) => <TasksCell route={route} /> },
  { header: 'Certificate', cell: ({ certificate }) => <StatusBadge {...getCertificateStatus(certificate)} /> },
  {
    header: 'Issuer',
    class: 'routes-issuer soft',
    cell: ({ certificate }) => certificate && <Issuer name={certificate.issuer} />,
  },
  {
    header: 'Expires',
    class: 'routes-expiry soft wide-only',
    cell: ({ certificate }) => certificate?.expiresAt && <RelativeTime time={certificate.expiresAt} />,
  },
];

const renderCertificateError = ({ certificate }: RouteSummary) =>
  certificate?.problem && (
    <>
      <Sentence text={certificate.problem} />
      {certificate.nextAttemptAt && (
        <>
          {' '}
          Next attempt <RelativeTime time={certificate.nextAttemptAt} />.
        </>
      )}
    </>
  );

/** `closed` says why the route rejects all requests, and is "" if it does not. */
const renderRouteNote = (route: RouteSummary) =>
  route.closed ? <Sentence text={route.closed} /> : renderCertificateError(route);

/** Render it inside a `Card` with `isFlush`. */
export const RouteTable = ({ routes, hidesService = false }: { routes: RouteSummary[]; hidesService?: boolean }) => (
  <div class="routes-table">
    <DataTable
      label="Routes"
      columns={hidesService ? COLUMNS.filter((column) => column !== SERVICE_COLUMN) : COLUMNS}
      rows={routes}
      getKey={({ service, name }) => `${service} ${name}`}
      renderNote={renderRouteNote}
      pageSize={ROWS_MAX}
    />
  </div>
);
