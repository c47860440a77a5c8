/** The table of HTTP routes. A route's problem, if any, is shown below its row. */
import './routes.css';
import { ExternalLink } from 'lucide-preact';
import { errorsText, latencyText } from '../../../lib/answer-words.js';
import { someOf } from '../../../lib/some-of.js';
import type { RouteSummary } from '../../protocol/routes.js';
import { to } from '../address.js';
import { serviceNamed, traffic, type Answers } from '../link/cluster.js';
import { Status, Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Address, Ago, Sentence } from '../ui/text.js';
import { rounded } from '../ui/words.js';
import { standingOfCertificate, standingOfRoute } from './standing.js';

const ROWS_MAX = 25;

function Name({ route }: { route: RouteSummary }) {
  const { name, url, target, rules } = route;
  return (
    <>
      {url ? (
        <a class="name" href={url} target="_blank" rel="noreferrer">
          <Address text={name} />
          <ExternalLink />
        </a>
      ) : (
        <span class="name">
          <Address text={name} />
        </span>
      )}
      {'redirect' in target && (
        <div class="soft small">
          redirects to <Address text={target.redirect} />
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
      <Figures route={route} />
    </>
  );
}

/** The proxies count requests by service, so all routes of a service show the same statistics. */
const answersAt = ({ service, target }: RouteSummary): Answers | null | undefined =>
  'redirect' in target ? undefined : traffic.value.get(service);

const rateText = ({ requests, seconds }: Answers): string => `${rounded(requests / seconds)}/s`;

function Figure({ route, text }: { route: RouteSummary; text: (answers: Answers) => string }) {
  const answers = answersAt(route);
  return <>{answers && text(answers)}</>;
}

/** Shows the request statistics below the route's name, when the screen has no room for their columns. */
function Figures({ route }: { route: RouteSummary }) {
  const answers = answersAt(route);
  if (!answers) return null;
  return (
    <div class="routes-figures soft small">
      {answers.requests === 0 ? (
        'no requests'
      ) : (
        <>
          <span>{rateText(answers)}</span> <span>{errorsText(answers)} errors</span> <span>{latencyText(answers)}</span>
        </>
      )}
    </div>
  );
}

const figure = (header: string, text: (answers: Answers) => string): Column<RouteSummary> => ({
  header,
  class: 'routes-figure number',
  cell: (route) => <Figure route={route} text={text} />,
});

const State = ({ route }: { route: RouteSummary }) => <Status {...standingOfRoute(route)} />;

function Tasks({ route }: { route: RouteSummary }) {
  const { service, target } = route;
  if ('redirect' in target) return null;
  const share = serviceNamed(service)?.canaryPercent ?? null;
  return (
    <span class="row routes-tasks">
      <span>
        {target.serving}/{target.wanted} <span class="soft">at port {target.port}</span>
      </span>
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
  { header: 'State', cell: (route) => <State route={route} /> },
  figure('Requests', rateText),
  figure('Errors', errorsText),
  figure('Latency', latencyText),
  { header: 'Tasks', class: 'wide-only', cell: (route) => <Tasks route={route} /> },
  { header: 'Certificate', cell: ({ certificate }) => <Status {...standingOfCertificate(certificate)} /> },
  {
    header: 'Issuer',
    class: 'routes-issuer soft',
    cell: ({ certificate }) => certificate && <Issuer name={certificate.issuer} />,
  },
  {
    header: 'Expires',
    class: 'routes-expiry soft wide-only',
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

function noteOf(route: RouteSummary) {
  const { closed, closedOn } = route;
  const tooOld =
    closedOn.length > 0 && `it answers 503 on ${someOf(closedOn)}, where swarm-ts is too old for route rules`;
  const why = closed || tooOld;
  return why ? <Sentence text={why} /> : lastError(route);
}

/** Render it inside a `Card` with `isFlush`. */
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
      noteOf={noteOf}
      most={ROWS_MAX}
    />
  </div>
);
