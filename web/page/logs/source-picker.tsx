/**
 * The Logs view before the user has selected whose log to show: lists all services by stack. Services that need
 * attention come first, and removed services last.
 */
import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { compareNaturally } from '../../../lib/human.js';
import type { RemovedService } from '../../protocol/logs.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import { getQueryParam, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { services } from '../link/cluster.js';
import { Button, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { getServiceStatus } from '../ui/object-status.js';
import { EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { FilterInput, matchesFilter } from '../ui/table.js';
import { RelativeTime, CopyableCommand } from '../ui/text.js';

const SERVICES_MAX = 120;

export function LogSourcePicker() {
  const [maxShown, setMaxShown] = useState(SERVICES_MAX);
  const matching = services
    .list()
    .filter(({ name, stack, image }) => matchesFilter(getQueryParam('q'), name, stack, image))
    .sort((a, b) => compareNaturally(a.name, b.name));
  const stacks = [...Map.groupBy(matching.slice(0, maxShown), ({ stack }) => stack)].sort(
    ([a], [b]) => Number(!a) - Number(!b),
  );
  const { data: allRemoved = [] } = useServerCall('logRemoved', {});
  const removed = allRemoved.filter(({ name, stack }) => matchesFilter(getQueryParam('q'), name, stack));
  const isEmpty = services.size + allRemoved.length === 0;
  const unhealthy = matching.filter((service) => ['bad', 'warn'].includes(getServiceStatus(service).tone));
  return (
    <View
      title="Logs"
      subtitle="Choose a service or a whole stack. The lines of all its tasks are merged, from every node."
      actions={!isEmpty && <FilterInput label="Find a service" />}
    >
      {unhealthy.length > 0 && (
        <Card title="Need attention">
          <ServiceLogLinks list={unhealthy.slice(0, maxShown)} />
        </Card>
      )}
      {stacks.map(([stack, list]) => (
        <Card
          key={stack}
          title={stack || 'Without a stack'}
          aside={
            stack && (
              <LinkButton icon={ScrollText} href={urls.logs({ stack })}>
                Whole stack
              </LinkButton>
            )
          }
        >
          <ServiceLogLinks list={list} />
        </Card>
      ))}
      {matching.length > maxShown && (
        <Button onClick={() => setMaxShown(maxShown + SERVICES_MAX)}>Show more services</Button>
      )}
      {removed.length > 0 && <RemovedServicesCard list={removed} />}
      {matching.length + removed.length === 0 && (
        <Card>
          {!isEmpty ? (
            <EmptyState title="No service matches the filter" />
          ) : (
            <EmptyState icon={ScrollText} title="There are no services yet">
              The logs of their tasks will appear here.
              <CopyableCommand text="swarm service create --name web nginx" />
            </EmptyState>
          )}
        </Card>
      )}
    </View>
  );
}

const ServiceLogLinks = ({ list }: { list: readonly ServiceSummary[] }) => (
  <ul class="logs-choices">
    {list.map((service) => (
      <li key={service.id}>
        <a href={urls.logs({ service: service.name })}>
          <span class="name clip">{service.name}</span>
          <StatusBadge {...getServiceStatus(service)} />
        </a>
      </li>
    ))}
  </ul>
);

/** Links to the logs of removed services, and of each stack that has no services left. */
function RemovedServicesCard({ list }: { list: readonly RemovedService[] }) {
  const existingStacks = new Set(services.list().map(({ stack }) => stack));
  const stacks = [...Map.groupBy(list, ({ stack }) => stack)].flatMap(([stack, [last]]) =>
    last && stack !== '' && !existingStacks.has(stack)
      ? { text: `Stack ${stack}`, href: urls.logs({ stack }), at: last.at }
      : [],
  );
  const serviceLinks = list.map(({ name, at }) => ({ text: name, href: urls.logs({ service: name }), at }));
  return (
    <Card title="Removed">
      <ul class="logs-choices">
        {[...stacks, ...serviceLinks].map(({ text, href, at }) => (
          <li key={href}>
            <a href={href} title={text}>
              <span class="name clip">{text}</span>
              <span class="soft small logs-ago">
                <RelativeTime time={at} />
              </span>
            </a>
          </li>
        ))}
      </ul>
    </Card>
  );
}
