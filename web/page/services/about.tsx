/**
 * The card that shows a service's mode and schedule, and the ports, networks, volumes and other objects that it uses.
 */
import type { ComponentChildren } from 'preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { Autoscale, Port, Reference, Schedule, ServiceDetails } from '../../protocol/services.js';
import { to } from '../address.js';
import { Card, Facts } from '../ui/layout.js';
import { Ago } from '../ui/text.js';
import { countText } from '../ui/words.js';

export function About({ service, details }: { service: ServiceSummary; details: ServiceDetails }) {
  const { schedule, autoUpdate, autoscale } = details;
  const modes = {
    replicated: countText(details.replicas ?? 0, 'replica'),
    global: 'One task on each node',
    replicated_job: `A job of ${countText(service.wanted, 'task')}`,
    global_job: 'A job on each node',
  };
  return (
    <Card title="About">
      <Facts
        facts={[
          ['Runs as', modes[service.mode]],
          ['Autoscale', autoscale && <Scaling {...autoscale} />],
          ['Schedule', schedule && <Times {...schedule} what="run" />],
          ['Last run', details.lastRun && <Ago time={details.lastRun} />],
          ['Auto-update', autoUpdate && <Times {...autoUpdate} what="check" />],
          ['Ports', lines(details.ports, (port) => <Published {...port} />)],
          ['Depends on', lines(details.dependsOn, (other) => <Named {...other} kind="service" />)],
          ['Networks', lines(details.networks, (network) => <Named {...network} kind="network" />)],
          [
            'Volumes',
            lines(details.mounts, ({ target, ...source }) => (
              <>
                <Named {...source} kind="volume" /> <span class="soft">at</span> <code class="soft">{target}</code>
              </>
            )),
          ],
          ['Secrets', lines(details.secrets, (name) => name)],
          ['Configs', lines(details.configs, (name) => name)],
          ['Created', <Ago time={details.createdAt} />],
        ]}
      />
    </Card>
  );
}

const lines = <Item,>(items: readonly Item[], line: (item: Item) => ComponentChildren) =>
  items.length > 0 && (
    <ul>
      {items.map((item, index) => (
        <li key={index}>{line(item)}</li>
      ))}
    </ul>
  );

const Named = ({ name, hasView, kind }: Reference & { kind: 'service' | 'network' | 'volume' }) =>
  hasView ? (
    <a class="link" href={to[kind](name)}>
      {name}
    </a>
  ) : (
    <bdi>{name}</bdi>
  );

const Published = ({ published, target, isOnHost }: Port) => (
  <>
    {published || 'any'} <span class="soft">to</span> {target}
    {isOnHost && <span class="soft"> on each task’s node</span>}
  </>
);

const Times = ({ times, next, what }: Schedule & { what: string }) => (
  <>
    <code>{times}</code>
    <div class="soft">
      {next === null ? (
        `No ${what} is planned`
      ) : (
        <>
          Next {what} <Ago time={next} />
        </>
      )}
    </div>
  </>
);

const Scaling = ({ min, max, cpuPercent, last }: Autoscale) => (
  <>
    {min} to {max}, for {cpuPercent}% CPU
    {last && (
      <div class="soft">
        From {last.from} to {last.to}, <Ago time={last.at} />
      </div>
    )}
  </>
);
