/**
 * The Routes view: all HTTP routes (host names and paths that lead to services), and the nodes' reverse proxies that
 * serve them.
 */
import { Globe } from 'lucide-preact';
import { useServerCall } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { FilteredList } from '../ui/filtered-list.js';
import { getProblemTone } from '../ui/object-status.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { CopyableCommand } from '../ui/text.js';
import { ProblemCards } from '../ui/problem-cards.js';
import { formatCount } from '../ui/format.js';
import { ProxiesCard, ProxiesStatus } from './proxies.js';
import { needsAttention, listRouteProblemGroups } from './route-status.js';
import { RouteTable } from './table.js';

export function RoutesView() {
  /** The service "" selects the routes of all services. */
  const response = useServerCall('routes', { service: '' });
  const { routes = [], proxies = [] } = response.data ?? {};
  const problemGroups = listRouteProblemGroups({ routes, proxies });
  const [worst] = problemGroups;
  const status = worst ? (
    <StatusBadge tone={getProblemTone(worst)} word={formatCount(problemGroups.length, 'problem')} />
  ) : (
    <ProxiesStatus proxies={proxies} />
  );
  return (
    <View title="Routes" status={status}>
      {routes.length > 0 ? (
        <>
          <FilteredList
            noun="route"
            label="Host, path or service"
            rows={routes}
            getSearchTexts={({ name, service }) => [name, service]}
            needsAttention={needsAttention}
          >
            {(shown) => <RouteTable routes={shown} />}
          </FilteredList>
          <ProblemCards groups={problemGroups} />
          <ProxiesCard proxies={proxies} />
        </>
      ) : (
        <Card>
          <WithResponse response={response}>{() => <NoRoutesYet />}</WithResponse>
        </Card>
      )}
    </View>
  );
}

const NoRoutesYet = () => (
  <EmptyState icon={Globe} title="No service has a route yet">
    <p>
      With one line under <code class="inline">deploy</code> in a stack file, every node serves a site with HTTPS. The
      cluster gets and renews its certificate.
    </p>
    <pre class="output">x-route: shop.example.com:8080</pre>
    <CopyableCommand text="swarm service update --route-add shop.example.com:8080 SERVICE" />
  </EmptyState>
);
