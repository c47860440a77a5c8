/** The root component: the sign-in screen, or the navigation with the view that the URL selects. */
import './shell.css';
import { Lock, MapPinOff } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks';
import { ActionHost } from '../actions/act.js';
import { path } from '../address.js';
import { isLoaded, outage } from '../link/cluster.js';
import { hasRole, session } from '../link/connection.js';
import { TerminalHost } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { View } from '../ui/layout.js';
import { Empty, Loading } from '../ui/states.js';
import { Banner, isOld } from './banner.js';
import { FinderHost } from '../finder/finder.js';
import { Gate } from './gate.js';
import { Navigation } from './navigation.js';
import { placeAt } from './places.js';
import { VerdictLine } from './verdict.js';

export function App() {
  const main = useRef<HTMLElement>(null);
  const isFirst = useRef(true);
  // After a navigation, move the focus to the new view, for keyboard and screen reader users.
  useEffect(() => {
    if (!isFirst.current) main.current?.focus({ preventScroll: true });
    isFirst.current = false;
  }, [path.value]);
  if (!session.value) return <Gate />;
  return (
    <>
      <button type="button" class="skip button" onClick={() => main.current?.focus()}>
        <span>Skip to the content</span>
      </button>
      <Navigation />
      <main ref={main} tabIndex={-1} class={isOld.value ? 'old' : undefined}>
        <Banner />
        <VerdictLine />
        <Guarded key={path.value}>
          <CurrentView />
        </Guarded>
      </main>
      <FinderHost />
      <ActionHost />
      <TerminalHost />
    </>
  );
}

function CurrentView() {
  const found = placeAt(path.value);
  if (!found)
    return (
      <View title="Not found">
        <Empty icon={MapPinOff} title="There is no view at this address">
          <LinkButton href="/">Go to the start page</LinkButton>
        </Empty>
      </View>
    );
  const { place, name } = found;
  if (place.needs && !hasRole(place.needs))
    return (
      <View title={place.title}>
        <Empty icon={Lock} title={`This needs the role ${place.needs}`}>
          You are signed in with the role {session.value?.role}.
        </Empty>
      </View>
    );
  if (!isLoaded.value)
    return (
      <View title={name ?? place.title}>
        {outage.value ? (
          <Empty title="There is nothing to show yet">Retrying automatically.</Empty>
        ) : (
          <Loading lines={6} />
        )}
      </View>
    );
  return place.detail && name !== undefined ? <place.detail name={name} /> : <place.view />;
}

/** Catches an error in a view, so that the navigation keeps working. */
function Guarded({ children }: { children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary((thrown) => reportError(thrown)) as [Error | undefined, () => void];
  if (!error) return <>{children}</>;
  return (
    <View title="Something went wrong">
      <Empty title="This view has crashed. The cluster is not affected">
        <pre class="output">{error.message}</pre>
        <Button onClick={reset}>Try again</Button>
      </Empty>
    </View>
  );
}
