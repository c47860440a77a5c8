/**
 * The web UI's start view, titled "Now": shows whether the cluster is healthy, and what to do if it is not. In the
 * managers' health report, `troubles` are the open problems, grouped by cause with the most severe first, and
 * `under_way` describes planned work such as deploys and drains. A status is shown as a `tone` (its colour) and a
 * `word` (its label). Canaries are tasks of a new version that run beside the old ones.
 */
import './now.css';
import { Lightbulb, Rocket } from 'lucide-preact';
import { DATA_AT_RISK_TITLE, describeDataAtRisk } from '../../../lib/data-at-risk-text.js';
import { formatHealthHeadline } from '../../../lib/health-headline.js';
import { capitalize, compareNaturally } from '../../../lib/human.js';
import type { ClusterSummaryUpdate, ServiceSummary } from '../../protocol/picture.js';
import { now } from '../link/time.js';
import { AdviceText } from '../actions/advice.js';
import { urls } from '../router.js';
import { health, services, listServiceTasks } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { CanaryCards } from '../services/canary-cards.js';
import { isDataStale } from '../shell/banner.js';
import { RecentEventsCard } from '../story/recent.js';
import { LinkButton } from '../ui/button.js';
import { TaskCells } from '../ui/cells.js';
import { Card, useTitle } from '../ui/layout.js';
import { compareByUrgency, getServiceStatus, getProblemTone } from '../ui/object-status.js';
import { EmptyState, Loading } from '../ui/states.js';
import { StatusBadge, ToneIcon } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';
import { ProblemCards } from '../ui/problem-cards.js';
import { formatCount } from '../ui/format.js';

type Health = NonNullable<ClusterSummaryUpdate['health']>;

const SHOWN_SERVICES_MAX = 12;
const IN_PROGRESS_MAX = 6;
const RISK_LINES_MAX = 6;

export function NowView() {
  const clusterHealth = health.value;
  const overall = getOverallStatus(clusterHealth);
  useTitle(overall.word);
  return (
    <div class="view column">
      <header class="verdict" data-tone={overall.tone}>
        <ToneIcon tone={overall.tone} />
        <div>
          <h1 aria-live="polite">{overall.word}</h1>
          {clusterHealth?.counts && <Counts counts={clusterHealth.counts} />}
        </div>
      </header>
      {clusterHealth ? <ProblemCards groups={clusterHealth.troubles} /> : <Loading />}
      {clusterHealth && clusterHealth.under_way.length > 0 && <InProgressCard sentences={clusterHealth.under_way} />}
      <CanaryCards />
      {clusterHealth && clusterHealth.risks.length > 0 && <AdviceCard title="Risks" notes={clusterHealth.risks} />}
      {clusterHealth && clusterHealth.notes.length > 0 && <AdviceCard title="Advice" notes={clusterHealth.notes} />}
      <div class="columns">
        <ServicesCard />
        <RecentEventsCard title="Last changes" kind="edits" maxEvents={8} />
      </div>
      {clusterHealth && clusterHealth.data_at_risk.length > 0 && <DataAtRiskCard risks={clusterHealth.data_at_risk} />}
    </div>
  );
}

function getOverallStatus(clusterHealth: Health | undefined): DisplayStatus {
  if (!clusterHealth) return { tone: 'idle', word: 'Loading the cluster status' };
  const [worst] = clusterHealth.troubles;
  const word = formatHealthHeadline(clusterHealth);
  if (worst) return { tone: getProblemTone(worst), word };
  if (clusterHealth.risks.length > 0) return { tone: 'warn', word };
  return isDataStale.value ? { tone: 'idle', word: 'All was well' } : { tone: 'good', word };
}

function Counts({ counts }: { counts: NonNullable<Health['counts']> }) {
  const formatUpCount = (up: number, total: number, noun: string): string =>
    (up === total ? '' : `${up.toLocaleString('en')} of `) + formatCount(total, noun);
  return (
    <ul class="counts">
      <li>
        <a href="/nodes">{formatUpCount(counts.nodes_up, counts.nodes, 'node')}</a>
      </li>
      <li>
        <a href="/nodes">{formatUpCount(counts.managers_up, counts.managers, 'manager')}</a>
      </li>
      <li>
        <a href="/services">{formatCount(counts.services, 'service')}</a>
      </li>
      {counts.jobs > 0 && (
        <li>
          <a href="/services">{formatCount(counts.jobs, 'job')}</a>
        </li>
      )}
      <li>
        <a href="/map">{formatUpCount(counts.tasks_up, counts.tasks, 'task')}</a>
      </li>
    </ul>
  );
}

const InProgressCard = ({ sentences }: { sentences: readonly string[] }) => (
  <Card title="Under way">
    <ul class="under-way">
      {sentences.slice(0, IN_PROGRESS_MAX).map((text, index) => (
        <li key={index}>
          <ToneIcon tone="busy" />
          <span>
            <Sentence text={text} />
          </span>
        </li>
      ))}
      {sentences.length > IN_PROGRESS_MAX && <li class="soft">and {sentences.length - IN_PROGRESS_MAX} more</li>}
    </ul>
  </Card>
);

function DataAtRiskCard({ risks }: { risks: Health['data_at_risk'] }) {
  const lines = describeDataAtRisk(risks, now.value);
  const volumesLink = (
    <a class="link" href="/volumes">
      All volumes
    </a>
  );
  return (
    <Card title={DATA_AT_RISK_TITLE} aside={volumesLink}>
      <ul class="under-way">
        {lines.slice(0, RISK_LINES_MAX).map((line) => (
          <li key={line}>{capitalize(line)}</li>
        ))}
        {lines.length > RISK_LINES_MAX && <li class="soft">The other volumes would lose less.</li>}
      </ul>
    </Card>
  );
}

/** What is not wrong now, but will hurt later, such as data without a backup. */
const AdviceCard = ({ title, notes }: { title: string; notes: readonly string[] }) => (
  <Card title={title}>
    <ul class="under-way">
      {notes.map((text) => (
        <li key={text}>
          <Lightbulb />
          <span>
            <AdviceText text={text} />
          </span>
        </li>
      ))}
    </ul>
  </Card>
);

/**
 * In a large cluster, shows only the services that most need attention. They are sorted by name, so that no row moves
 * under the pointer.
 */
function ServicesCard() {
  const entries = services.list().map((service) => ({ service, ...getServiceStatus(service) }));
  const compareByName = (a: (typeof entries)[number], b: (typeof entries)[number]): number =>
    compareNaturally(a.service.stack, b.service.stack) || compareNaturally(a.service.name, b.service.name);
  const shown = entries
    .sort((a, b) => compareByUrgency(a, b) || compareByName(a, b))
    .slice(0, SHOWN_SERVICES_MAX)
    .sort(compareByName);
  if (entries.length === 0) return <FirstSteps />;
  return (
    <Card
      title="Services"
      isFlush
      aside={
        <a class="link" href="/services">
          {entries.length > shown.length ? `All ${entries.length}` : 'All'}
        </a>
      }
    >
      {[...Map.groupBy(shown, ({ service }) => service.stack)].map(([stack, members]) => (
        <ul key={stack} class="glance" aria-label={stack ? `Stack ${stack}` : 'Without a stack'}>
          {members.map(({ service, tone, word }) => (
            <ServiceItem key={service.id} service={service} tone={tone} word={word} />
          ))}
        </ul>
      ))}
    </Card>
  );
}

const ServiceItem = ({ service, tone, word }: DisplayStatus & { service: ServiceSummary }) => (
  <li>
    <a href={urls.service(service.name)}>
      <span class="name clip">{service.name}</span>
      <TaskCells tasks={listServiceTasks(service.id)} maxCells={10} />
      <StatusBadge tone={tone} word={word} />
    </a>
  </li>
);

const FirstSteps = () => (
  <Card title="Services">
    <EmptyState icon={Rocket} title="Nothing runs yet">
      <p>Deploy a Compose file, and watch its tasks start.</p>
      {hasRole('deploy') && (
        <LinkButton variant="primary" href={urls.deploy()}>
          Deploy a stack
        </LinkButton>
      )}
    </EmptyState>
  </Card>
);
