/** The log of a followed stack's last commit, which grows while the commit is built and deployed. */
import { useLayoutEffect, useRef } from 'preact/hooks';

const END_TOLERANCE_PX = 8;

/** Shows the newest lines, unless the reader has scrolled up. */
export function FollowLog({ log, isOpen }: { log: string; isOpen: boolean }) {
  const output = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) output.current?.scrollTo({ top: output.current.scrollHeight });
  }, [log, isOpen]);
  return (
    <details open={isOpen}>
      <summary class="soft small">Log</summary>
      <pre
        ref={output}
        class="output"
        role="region"
        aria-label="Log"
        tabIndex={0}
        onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) =>
          (isAtEnd.current = scrollHeight - scrollTop - clientHeight < END_TOLERANCE_PX)
        }
      >
        {log}
      </pre>
    </details>
  );
}
