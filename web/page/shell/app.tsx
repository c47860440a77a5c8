/**
 * The root component: the sign-in screen, or the navigation with the view that the URL selects. The `…Host` components
 * render the overlays for the search, for confirming actions, and for terminals.
 */
import './shell.css';
import { Lock, MapPinOff } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks';
import { ActionHost } from '../actions/action-host.js';
import { currentPath } from '../router.js';
import { isLoaded, outage } from '../link/cluster.js';
import { hasRole, session } from '../link/connection.js';
import { TerminalHost } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { View } from '../ui/layout.js';
import { EmptyState, Loading } from '../ui/states.js';
import { StaleDataBanner, isDataStale } from './banner.js';
import { FinderHost } from '../finder/finder.js';
import { SignInScreen } from './sign-in-screen.js';
import { Navigation } from './navigation.js';
import { matchViewRoute } from './view-routes.js';
import { ProblemBar } from './problem-bar.js';

export function App() {
  const main = useRef<HTMLElement>(null);
  const isFirstRender = useRef(true);
  // After a navigation, move the focus to the new view, for keyboard and screen reader users.
  useEffect(() => {
    if (!isFirstRender.current) main.current?.focus({ preventScroll: true });
    isFirstRender.current = false;
  }, [currentPath.value]);
  if (!session.value) return <SignInScreen />;
  return (
    <>
      <button type="button" class="skip button" onClick={() => main.current?.focus()}>
        <span>Skip to the content</span>
      </button>
      <Navigation />
      <main ref={main} tabIndex={-1} class={isDataStale.value ? 'old' : undefined}>
        <StaleDataBanner />
        <ProblemBar />
        <ErrorBoundary key={currentPath.value}>
          <CurrentView />
        </ErrorBoundary>
      </main>
      <FinderHost />
      <ActionHost />
      <TerminalHost />
    </>
  );
}

/**
 * `isLoaded` says whether the first summary of the cluster has arrived. `outage` is set while the server cannot read
 * the cluster's current state.
 */
function CurrentView() {
  const match = matchViewRoute(currentPath.value);
  if (!match)
    return (
      <View title="Not found">
        <EmptyState icon={MapPinOff} title="There is no view at this address">
          <LinkButton href="/">Go to the start page</LinkButton>
        </EmptyState>
      </View>
    );
  const { route, name } = match;
  if (route.requiredRole && !hasRole(route.requiredRole))
    return (
      <View title={route.title}>
        <EmptyState icon={Lock} title={`This needs the role ${route.requiredRole}`}>
          You are signed in with the role {session.value?.role}.
        </EmptyState>
      </View>
    );
  if (!isLoaded.value)
    return (
      <View title={name ?? route.title}>
        {outage.value ? (
          <EmptyState title="There is nothing to show yet">Retrying automatically.</EmptyState>
        ) : (
          <Loading lines={6} />
        )}
      </View>
    );
  return route.detail && name !== undefined ? <route.detail name={name} /> : <route.view />;
}

/** Catches an error in a view, so that the navigation keeps working. */
function ErrorBoundary({ children }: { children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary((thrown) => reportError(thrown)) as [Error | undefined, () => void];
  if (!error) return <>{children}</>;
  return (
    <View title="Something went wrong">
      <EmptyState title="This view has crashed. The cluster is not affected">
        <pre class="output">{error.message}</pre>
        <Button onClick={reset}>Try again</Button>
      </EmptyState>
    </View>
  );
}
