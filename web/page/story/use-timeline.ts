import { useEffect, useState } from 'preact/hooks';
import type { WebUiCallFailure } from '../../protocol/messages.js';
import type { TimelineEvent, TimelineEventsUpdate, TimelineEventsRequest } from '../../protocol/timeline.js';
import { followCall, type CallState } from '../link/calls.js';

/**
 * The events that the web UI shows from the cluster's event history. `cutAt`: some events before this time were
 * omitted, since there were too many. `command`: the equivalent `swarm` command.
 */
export interface TimelineData extends Pick<TimelineEventsUpdate, 'cutAt' | 'command'> {
  /** The newest first. */
  events: TimelineEvent[];
}

/**
 * Follows the cluster's event history (the timeline), through the server call `timeline.story`. Each update adds and
 * removes events, or with `isWhole` replaces them all. After a transient failure (`isPassing`), the events are kept.
 * When the request changes, the previous response is returned with `isStale` until the new one arrives.
 */
export function useTimeline(request: TimelineEventsRequest): CallState<TimelineData> & { isStale: boolean } {
  const key = JSON.stringify(request);
  const [state, setState] = useState<{ key: string; data?: TimelineData; failure?: WebUiCallFailure }>({ key });
  useEffect(() => {
    const byId = new Map<string, TimelineEvent>();
    let lastState: CallState<TimelineData> = {};
    return followCall('timeline.story', () => request, {
      onItem: ({ isWhole, put, remove, cutAt, command }) => {
        if (isWhole) byId.clear();
        for (const id of remove) byId.delete(id);
        for (const event of put) byId.set(event.id, event);
        lastState = { data: { events: [...byId.values()].reverse(), cutAt, command } };
        setState({ key, ...lastState });
      },
      onEnd: (failure) => failure && setState({ key, ...(failure.isPassing && lastState), failure }),
    });
  }, [key]);
  return { ...state, isStale: state.key !== key };
}
