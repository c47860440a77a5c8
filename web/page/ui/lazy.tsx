import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Button } from './button.js';
import { EmptyState, Loading } from './states.js';

/**
 * Returns a component whose code is loaded when it is first rendered. With `isSilent`, no loading placeholder is shown.
 */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  { isSilent = false } = {},
): ComponentType<Props> {
  let Loaded: ComponentType<Props> | undefined;
  return function Lazy(props) {
    const [loadState, setLoadState] = useState<'loaded' | 'failed'>();
    useEffect(() => {
      if (Loaded) return setLoadState('loaded');
      load().then(
        (component) => {
          Loaded = component;
          setLoadState('loaded');
        },
        () => setLoadState('failed'),
      );
    }, []);
    if (Loaded) return <Loaded {...props} />;
    if (loadState !== 'failed') return isSilent ? null : <Loading />;
    // Browsers do not retry a failed module import, so only a reload helps.
    return (
      <EmptyState title="This part of the page could not be loaded">
        <Button onClick={() => location.reload()}>Load the page again</Button>
      </EmptyState>
    );
  };
}
