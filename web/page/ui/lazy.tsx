import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Button } from './button.js';
import { Empty, Loading } from './states.js';

/** Returns a component whose script is loaded when it is first shown. */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  { isSilent = false } = {},
): ComponentType<Props> {
  let Loaded: ComponentType<Props> | undefined;
  return function Lazy(props) {
    const [outcome, setOutcome] = useState<'loaded' | 'failed'>();
    useEffect(() => {
      if (Loaded) return setOutcome('loaded');
      load().then(
        (component) => {
          Loaded = component;
          setOutcome('loaded');
        },
        () => setOutcome('failed'),
      );
    }, []);
    if (Loaded) return <Loaded {...props} />;
    if (outcome !== 'failed') return isSilent ? null : <Loading />;
    // A browser does not try a failed script again.
    return (
      <Empty title="This part of the page could not be loaded">
        <Button onClick={() => location.reload()}>Load the page again</Button>
      </Empty>
    );
  };
}
