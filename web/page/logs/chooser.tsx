/** The view without a source: all services, by stack, and those that need attention first. */
import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import { param, to } from '../address.js';
import { services } from '../link/cluster.js';
import { Button, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { standingOfService } from '../ui/standing.js';
import { Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Filter, matches } from '../ui/table.js';
import { Command } from '../ui/text.js';

const SERVICES_MAX = 120;

export function Chooser() {
  const [most, setMost] = useState(SERVICES_MAX);
  const found = services
    .all()
    .filter(({ name, stack, image }) => matches(param('q'), name, stack, image))
    .sort((a, b) => naturalOrder(a.name, b.name));
  const stacks = [...groupBy(found.slice(0, most), ({ stack }) => stack)].sort(([a], [b]) => Number(!a) - Number(!b));
  const troubled = found.filter((service) => ['bad', 'warn'].includes(standingOfService(service).tone));
  return (
    <View
      title="Logs"
      about="Choose a service or a whole stack. The lines of all its tasks are merged, from every node."
      actions={services.size > 0 && <Filter label="Find a service" />}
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
      {found.length === 0 && (
        <Card>
          {services.size > 0 ? (
            <Empty title="No service fits the filter" />
          ) : (
            <Empty icon={ScrollText} title="There are no services yet">
              What their tasks print will appear here.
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
