import { useEffect, useState } from 'preact/hooks';
import type { Failure } from '../../protocol/messages.js';
import type { Happening, StoryChange, StoryRequest } from '../../protocol/timeline.js';
import { follow, type CallState } from '../link/calls.js';

export interface Story extends Pick<StoryChange, 'cutAt' | 'command'> {
  /** The newest first. */
  happenings: Happening[];
}

/**
 * Follows the timeline. When the request changes, the previous response is returned with `isStale` until the new one
 * arrives.
 */
export function useStory(request: StoryRequest): CallState<Story> & { isStale: boolean } {
  const key = JSON.stringify(request);
  const [state, setState] = useState<{ key: string; data?: Story; failure?: Failure }>({ key });
  useEffect(() => {
    const byId = new Map<string, Happening>();
    let last: CallState<Story> = {};
    return follow('timeline.story', () => request, {
      onItem: ({ isWhole, put, remove, cutAt, command }) => {
        if (isWhole) byId.clear();
        for (const id of remove) byId.delete(id);
        for (const happening of put) byId.set(happening.id, happening);
        last = { data: { happenings: [...byId.values()].reverse(), cutAt, command } };
        setState({ key, ...last });
      },
      onEnd: (failure) => failure && setState({ key, ...(failure.isPassing && last), failure }),
    });
  }, [key]);
  return { ...state, isStale: state.key !== key };
}
