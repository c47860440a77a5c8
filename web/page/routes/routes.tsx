/** The Routes view: all HTTP routes, and the proxies that serve them. */
import { Globe } from 'lucide-preact';
import { useAnswer } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { Sifted } from '../ui/sifted.js';
import { toneOfTrouble } from '../ui/standing.js';
import { Answered, Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Command } from '../ui/text.js';
import { Troubles } from '../ui/troubles.js';
import { countText } from '../ui/words.js';
import { ProxiesCard, ProxiesStatus } from './proxies.js';
import { needsAttention, troublesOfRoutes } from './standing.js';
import { RouteTable } from './table.js';

export function RoutesView() {
  const answer = useAnswer('routes', { service: '' });
  const { routes = [], proxies = [] } = answer.data ?? {};
  const troubles = troublesOfRoutes({ routes, proxies });
  const [worst] = troubles;
  const status = worst ? (
    <Status tone={toneOfTrouble(worst)} word={countText(troubles.length, 'problem')} />
  ) : (
    <ProxiesStatus proxies={proxies} />
  );
  return (
    <View title="Routes" status={status}>
      {routes.length > 0 ? (
        <>
          <Sifted
            noun="route"
            label="Host, path or service"
            rows={routes}
            textsOf={({ name, service }) => [name, service]}
            needsAttention={needsAttention}
          >
            {(shown) => <RouteTable routes={shown} />}
          </Sifted>
          <Troubles troubles={troubles} />
          <ProxiesCard proxies={proxies} />
        </>
      ) : (
        <Card>
          <Answered answer={answer}>{() => <FirstRoute />}</Answered>
        </Card>
      )}
    </View>
  );
}

const FirstRoute = () => (
  <Empty icon={Globe} title="No service has a route yet">
    <p>
      With one line under <code class="inline">deploy</code> in a stack file, every node serves a site with HTTPS. The
      cluster gets and renews its certificate.
    </p>
    <pre class="output">x-route: shop.example.com:8080</pre>
    <Command text="swarm service update --route-add shop.example.com:8080 SERVICE" />
  </Empty>
);
