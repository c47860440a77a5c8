/** All services, with a filter. */
import { Boxes, CircleCheck, SearchX } from 'lucide-preact';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import { param, setParams, to } from '../address.js';
import { isLoaded, services } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { Button, Choice, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { standingOfService } from '../ui/standing.js';
import { Empty, Loading } from '../ui/states.js';
import { Filter, matches } from '../ui/table.js';
import { Command } from '../ui/text.js';
import { ServiceTable } from './table.js';

/** Canaries may wait for a user. */
const needsAttention = (service: ServiceSummary): boolean =>
  service.activity === 'canary' || ['bad', 'warn'].includes(standingOfService(service).tone);

const byName = (a: ServiceSummary, b: ServiceSummary): number => naturalOrder(a.name, b.name);

export function ServicesView() {
  const all = services.all();
  if (all.length === 0)
    return (
      <View title="Services">
        <Card>{isLoaded.value ? <FirstService /> : <Loading lines={5} />}</Card>
      </View>
    );
  const [query, show] = [param('q'), param('show') === 'attention' ? 'attention' : ''];
  const found = all.filter(({ name, image, stack, ports }) => matches(query, name, image, stack, ...ports));
  const needy = found.filter(needsAttention);
  const shown = (show ? needy : found).sort(byName);
  return (
    <View title="Services">
      <div class="row">
        <Filter label="Name, image or port" />
        <Choice
          label="Show"
          value={show}
          options={[
            ['', `All · ${found.length}`],
            ['attention', `Needs attention · ${needy.length}`],
          ]}
          onChange={(value) => setParams({ show: value })}
        />
      </div>
      <Card isFlush>
        {shown.length > 0 ? (
          <ServiceTable services={shown} />
        ) : found.length > 0 ? (
          <Empty icon={CircleCheck} title={query ? 'None of these needs attention' : 'No service needs attention'} />
        ) : (
          <Empty icon={SearchX} title="No service matches">
            <Button onClick={() => setParams({ q: '' })}>Clear the filter</Button>
          </Empty>
        )}
      </Card>
    </View>
  );
}

const FirstService = () => (
  <Empty icon={Boxes} title="There are no services yet">
    <p>A service keeps copies of a container running. Deploy a Compose file, or start a single one.</p>
    {hasRole('deploy') && (
      <LinkButton look="primary" href={to.deploy()}>
        Deploy a stack
      </LinkButton>
    )}
    <Command text="swarm service create --name web --replicas 2 --publish 8080:80 nginx" />
  </Empty>
);
