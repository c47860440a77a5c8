/** The start view, titled "Now": shows whether the cluster is healthy, and what to do if it is not. */
import './now.css';
import { Rocket } from 'lucide-preact';
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import type { PictureChange, ServiceSummary } from '../../protocol/picture.js';
import { to } from '../address.js';
import { health, services, tasksOfService } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { Trials } from '../services/trials.js';
import { isOld } from '../shell/banner.js';
import { RecentCard } from '../story/recent.js';
import { LinkButton } from '../ui/button.js';
import { Cells } from '../ui/cells.js';
import { Card, useTitle } from '../ui/layout.js';
import { byUrgency, standingOfService, toneOfTrouble } from '../ui/standing.js';
import { Empty, Loading } from '../ui/states.js';
import { Status, ToneIcon } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Command, Sentence } from '../ui/text.js';
import { Troubles } from '../ui/troubles.js';
import { countText } from '../ui/words.js';

type Health = NonNullable<PictureChange['health']>;

const SERVICES_MAX = 12;
const UNDER_WAY_MAX = 6;

export function Now() {
  const known = health.value;
  const verdict = verdictOf(known);
  useTitle(verdict.word);
  return (
    <div class="view column">
      <header class="verdict" data-tone={verdict.tone}>
        <ToneIcon tone={verdict.tone} />
        <div>
          <h1 aria-live="polite">{verdict.word}</h1>
          {known?.counts && <Counts counts={known.counts} />}
        </div>
      </header>
      {known ? <Troubles troubles={known.troubles} /> : <Loading />}
      {known && known.under_way.length > 0 && <UnderWay sentences={known.under_way} />}
      <Trials />
      <div class="columns">
        <Services />
        <RecentCard title="Last changes" kind="edits" most={8} />
      </div>
      {known?.notes.map((note) => (
        <p key={note} class="soft small">
          <Sentence text={note} />
        </p>
      ))}
    </div>
  );
}

function verdictOf(known: Health | undefined): Standing {
  if (!known) return { tone: 'idle', word: 'Loading the cluster status' };
  const [worst] = known.troubles;
  if (worst) return { tone: toneOfTrouble(worst), word: countText(known.troubles.length, 'problem') };
  return isOld.value ? { tone: 'idle', word: 'All was well' } : { tone: 'good', word: 'All is well' };
}

function Counts({ counts }: { counts: NonNullable<Health['counts']> }) {
  const part = (up: number, all: number, noun: string): string =>
    (up === all ? '' : `${up.toLocaleString('en')} of `) + countText(all, noun);
  return (
    <ul class="counts">
      <li>
        <a href="/nodes">{part(counts.nodes_up, counts.nodes, 'node')}</a>
      </li>
      <li>
        <a href="/nodes">{part(counts.managers_up, counts.managers, 'manager')}</a>
      </li>
      <li>
        <a href="/services">{countText(counts.services, 'service')}</a>
      </li>
      {counts.jobs > 0 && (
        <li>
          <a href="/services">{countText(counts.jobs, 'job')}</a>
        </li>
      )}
      <li>
        <a href="/map">{part(counts.tasks_up, counts.tasks, 'task')}</a>
      </li>
    </ul>
  );
}

const UnderWay = ({ sentences }: { sentences: readonly string[] }) => (
  <Card title="Under way">
    <ul class="under-way">
      {sentences.slice(0, UNDER_WAY_MAX).map((text, index) => (
        <li key={index}>
          <ToneIcon tone="busy" />
          <span>
            <Sentence text={text} />
          </span>
        </li>
      ))}
      {sentences.length > UNDER_WAY_MAX && <li class="soft">and {sentences.length - UNDER_WAY_MAX} more</li>}
    </ul>
  </Card>
);

/**
 * In a large cluster, shows only the services that most need attention. They are sorted by name, so that no row moves
 * under the pointer.
 */
function Services() {
  const all = services.all().map((service) => ({ service, ...standingOfService(service) }));
  const byName = (a: (typeof all)[number], b: (typeof all)[number]): number =>
    naturalOrder(a.service.stack, b.service.stack) || naturalOrder(a.service.name, b.service.name);
  const shown = all
    .sort((a, b) => byUrgency(a, b) || byName(a, b))
    .slice(0, SERVICES_MAX)
    .sort(byName);
  if (all.length === 0) return <FirstSteps />;
  return (
    <Card
      title="Services"
      isFlush
      aside={
        <a class="link" href="/services">
          {all.length > shown.length ? `All ${all.length}` : 'All'}
        </a>
      }
    >
      {[...groupBy(shown, ({ service }) => service.stack)].map(([stack, members]) => (
        <ul key={stack} class="glance" aria-label={stack ? `Stack ${stack}` : 'Without a stack'}>
          {members.map(({ service, tone, word }) => (
            <Glance key={service.id} service={service} tone={tone} word={word} />
          ))}
        </ul>
      ))}
    </Card>
  );
}

const Glance = ({ service, tone, word }: Standing & { service: ServiceSummary }) => (
  <li>
    <a href={to.service(service.name)}>
      <span class="name clip">{service.name}</span>
      <Cells tasks={tasksOfService(service.id)} most={10} />
      <Status tone={tone} word={word} />
    </a>
  </li>
);

const FirstSteps = () => (
  <Card title="Services">
    <Empty icon={Rocket} title="Nothing runs yet">
      <p>Deploy a Compose file, and watch its tasks start.</p>
      {hasRole('deploy') && (
        <LinkButton look="primary" href={to.deploy()}>
          Deploy a stack
        </LinkButton>
      )}
      <Command text="swarm stack deploy -c compose.yml NAME" />
    </Empty>
  </Card>
);
