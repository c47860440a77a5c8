/** Routes as rows. The last error of a certificate stands below its row. */
import './routes.css';
import { ExternalLink } from 'lucide-preact';
import type { RouteSummary } from '../../protocol/routes.js';
import { to } from '../address.js';
import { serviceNamed } from '../link/cluster.js';
import { Status, Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Ago, Sentence } from '../ui/text.js';
import { lacksTasks, standingOfCertificate } from './standing.js';

const ROWS_MAX = 25;

function Name({ route }: { route: RouteSummary }) {
  const { name, url, target } = route;
  return (
    <>
      {url ? (
        <a class="name" href={url} target="_blank" rel="noreferrer">
          {name}
          <ExternalLink />
        </a>
      ) : (
        <span class="name">{name}</span>
      )}
      {'redirect' in target && <div class="soft small">redirects to {target.redirect}</div>}
    </>
  );
}

function Tasks({ route }: { route: RouteSummary }) {
  const { service, target } = route;
  if ('redirect' in target) return null;
  const share = serviceNamed(service)?.canaryPercent ?? null;
  return (
    <span class="row routes-tasks">
      <span>
        {target.serving}/{target.wanted} <span class="soft wide-only">at port {target.port}</span>
      </span>
      {lacksTasks(route) && <Status tone="warn" word="No task" />}
      {share !== null && <Tag tone="busy">{share}% to canaries</Tag>}
    </span>
  );
}

const Issuer = ({ name }: { name: string }) => (
  <div class="clip" title={name}>
    {name}
  </div>
);

const SERVICE: Column<RouteSummary> = {
  header: 'Service',
  class: 'routes-service wide-only',
  cell: ({ service }) => <a href={to.service(service)}>{service}</a>,
};

const COLUMNS: readonly Column<RouteSummary>[] = [
  { header: 'Route', class: 'routes-name', cell: (route) => <Name route={route} /> },
  SERVICE,
  { header: 'Tasks', cell: (route) => <Tasks route={route} /> },
  { header: 'Certificate', cell: ({ certificate }) => <Status {...standingOfCertificate(certificate)} /> },
  {
    header: 'Issuer',
    class: 'routes-issuer soft',
    cell: ({ certificate }) => certificate && <Issuer name={certificate.issuer} />,
  },
  {
    header: 'Expires',
    class: 'soft wide-only',
    cell: ({ certificate }) => certificate?.expiresAt && <Ago time={certificate.expiresAt} />,
  },
];

const lastError = ({ certificate }: RouteSummary) =>
  certificate?.problem && (
    <>
      <Sentence text={certificate.problem} />
      {certificate.nextAttemptAt && (
        <>
          {' '}
          Next attempt <Ago time={certificate.nextAttemptAt} />.
        </>
      )}
    </>
  );

/** Put it into a flush card. */
export const RouteTable = ({
  routes,
  isOfOneService = false,
}: {
  routes: RouteSummary[];
  isOfOneService?: boolean;
}) => (
  <div class="routes-table">
    <Table
      label="Routes"
      columns={isOfOneService ? COLUMNS.filter((column) => column !== SERVICE) : COLUMNS}
      rows={routes}
      keyOf={({ service, name }) => `${service} ${name}`}
      noteOf={lastError}
      most={ROWS_MAX}
    />
  </div>
);
