/**
 * The card that shows a service's mode and schedule, and the ports, networks, volumes and other objects that it uses.
 */
import type { ComponentChildren } from 'preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import type {
  AutoscaleSummary,
  PortSummary,
  LinkableObject,
  CronScheduleSummary,
  ServiceDetails,
} from '../../protocol/services.js';
import { urls } from '../router.js';
import { Card, DescriptionList } from '../ui/layout.js';
import { RelativeTime } from '../ui/text.js';
import { formatCount } from '../ui/format.js';

export function ServiceAboutCard({ service, details }: { service: ServiceSummary; details: ServiceDetails }) {
  const { schedule, autoUpdate, autoscale } = details;
  const modes = {
    replicated: formatCount(details.replicas ?? 0, 'replica'),
    global: 'One task on each node',
    replicated_job: `A job of ${formatCount(service.wanted, 'task')}`,
    global_job: 'A job on each node',
  };
  return (
    <Card title="About">
      <DescriptionList
        items={[
          ['Runs as', modes[service.mode]],
          ['Autoscale', autoscale && <AutoscaleDetails {...autoscale} />],
          ['Schedule', schedule && <ScheduleDetails {...schedule} noun="run" />],
          ['Last run', details.lastRun && <RelativeTime time={details.lastRun} />],
          ['Auto-update', autoUpdate && <ScheduleDetails {...autoUpdate} noun="check" />],
          ['Ports', renderList(details.ports, (port) => <PortMapping {...port} />)],
          ['Depends on', renderList(details.dependsOn, (other) => <ObjectLink {...other} kind="service" />)],
          ['Networks', renderList(details.networks, (network) => <ObjectLink {...network} kind="network" />)],
          [
            'Volumes',
            renderList(details.mounts, ({ target, ...source }) => (
              <>
                <ObjectLink {...source} kind="volume" /> <span class="soft">at</span> <code class="soft">{target}</code>
              </>
            )),
          ],
          ['Secrets', renderList(details.secrets, (name) => name)],
          ['Configs', renderList(details.configs, (name) => name)],
          ['Created', <RelativeTime time={details.createdAt} />],
        ]}
      />
    </Card>
  );
}

const renderList = <Item,>(items: readonly Item[], renderItem: (item: Item) => ComponentChildren) =>
  items.length > 0 && (
    <ul>
      {items.map((item, index) => (
        <li key={index}>{renderItem(item)}</li>
      ))}
    </ul>
  );

/** Links to the object, or only shows its name if the web UI has no view for it. */
const ObjectLink = ({ name, hasView, kind }: LinkableObject & { kind: 'service' | 'network' | 'volume' }) =>
  hasView ? (
    <a class="link" href={urls[kind](name)}>
      {name}
    </a>
  ) : (
    <bdi>{name}</bdi>
  );

const PortMapping = ({ published, target, isOnHost }: PortSummary) => (
  <>
    {published || 'any'} <span class="soft">to</span> {target}
    {isOnHost && <span class="soft"> on each task’s node</span>}
  </>
);

const ScheduleDetails = ({ times, next, noun }: CronScheduleSummary & { noun: string }) => (
  <>
    <code>{times}</code>
    <div class="soft">
      {next === null ? (
        `No ${noun} is planned`
      ) : (
        <>
          Next {noun} <RelativeTime time={next} />
        </>
      )}
    </div>
  </>
);

/** Shows the autoscaler's range of replicas and its CPU target, and its `last` change of the replica count. */
const AutoscaleDetails = ({ min, max, cpuPercent, last }: AutoscaleSummary) => (
  <>
    {min} to {max}, for {cpuPercent}% CPU
    {last && (
      <div class="soft">
        From {last.from} to {last.to}, <RelativeTime time={last.at} />
      </div>
    )}
  </>
);
