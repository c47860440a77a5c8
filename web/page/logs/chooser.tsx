/**
 * The Logs view before a source is selected: lists all services by stack. Services that need attention come first, and
 * removed services last.
 */
import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import type { RemovedService } from '../../protocol/logs.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import { param, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { services } from '../link/cluster.js';
import { Button, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { standingOfService } from '../ui/standing.js';
import { Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Filter, matches } from '../ui/table.js';
import { Ago, Command } from '../ui/text.js';

const SERVICES_MAX = 120;

export function Chooser() {
  const [most, setMost] = useState(SERVICES_MAX);
  const found = services
    .all()
    .filter(({ name, stack, image }) => matches(param('q'), name, stack, image))
    .sort((a, b) => naturalOrder(a.name, b.name));
  const stacks = [...groupBy(found.slice(0, most), ({ stack }) => stack)].sort(([a], [b]) => Number(!a) - Number(!b));
  const { data: allRemoved = [] } = useAnswer('logRemoved', {});
  const removed = allRemoved.filter(({ name, stack }) => matches(param('q'), name, stack));
  const isEmpty = services.size + allRemoved.length === 0;
  const troubled = found.filter((service) => ['bad', 'warn'].includes(standingOfService(service).tone));
  return (
    <View
      title="Logs"
      about="Choose a service or a whole stack. The lines of all its tasks are merged, from every node."
      actions={!isEmpty && <Filter label="Find a service" />}
    >
      {troubled.length > 0 && (
        <Card title="Need attention">
          <Links list={troubled.slice(0, most)} />
        </Card>
      )}
      {stacks.map(([stack, list]) => (
        <Card
          key={stack}
          title={stack || 'Without a stack'}
          aside={
            stack && (
              <LinkButton icon={ScrollText} href={to.logs({ stack })}>
                Whole stack
              </LinkButton>
            )
          }
        >
          <Links list={list} />
        </Card>
      ))}
      {found.length > most && <Button onClick={() => setMost(most + SERVICES_MAX)}>Show more services</Button>}
      {removed.length > 0 && <Removed list={removed} />}
      {found.length + removed.length === 0 && (
        <Card>
          {!isEmpty ? (
            <Empty title="No service matches the filter" />
          ) : (
            <Empty icon={ScrollText} title="There are no services yet">
              The logs of their tasks will appear here.
              <Command text="swarm service create --name web nginx" />
            </Empty>
          )}
        </Card>
      )}
    </View>
  );
}

const Links = ({ list }: { list: readonly ServiceSummary[] }) => (
  <ul class="logs-choices">
    {list.map((service) => (
      <li key={service.id}>
        <a href={to.logs({ service: service.name })}>
          <span class="name clip">{service.name}</span>
          <Status {...standingOfService(service)} />
        </a>
      </li>
    ))}
  </ul>
);

/** Also links to each stack that has no services left. */
function Removed({ list }: { list: readonly RemovedService[] }) {
  const present = new Set(services.all().map(({ stack }) => stack));
  const stacks = [...groupBy(list, ({ stack }) => stack)].flatMap(([stack, [last]]) =>
    last && stack !== '' && !present.has(stack)
      ? { text: `Stack ${stack}`, href: to.logs({ stack }), at: last.at }
      : [],
  );
  const own = list.map(({ name, at }) => ({ text: name, href: to.logs({ service: name }), at }));
  return (
    <Card title="Removed">
      <ul class="logs-choices">
        {[...stacks, ...own].map(({ text, href, at }) => (
          <li key={href}>
            <a href={href} title={text}>
              <span class="name clip">{text}</span>
              <span class="soft small logs-ago">
                <Ago time={at} />
              </span>
            </a>
          </li>
        ))}
      </ul>
    </Card>
  );
}
