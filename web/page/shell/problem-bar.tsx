/**
 * A one-line summary of the problems that `swarm status` reports. It appears above each view that does not list all
 * problems itself.
 */
import { currentPath } from '../router.js';
import { health } from '../link/cluster.js';
import { getProblemTone } from '../ui/object-status.js';
import { ToneIcon } from '../ui/status.js';
import { formatCount, toSentenceCase } from '../ui/format.js';

const PATHS_WITH_ALL_PROBLEMS = ['/', '/alerts'];

export function ProblemBar() {
  /** The current groups of problems, the worst first. */
  const problemGroups = health.value?.troubles ?? [];
  const [worst] = problemGroups;
  if (!worst || PATHS_WITH_ALL_PROBLEMS.includes(currentPath.value)) return null;
  /** The severity that selects the bar's colour and icon. */
  const tone = getProblemTone(worst);
  return (
    <aside class="verdict-line" data-tone={tone} aria-label="Verdict">
      <ToneIcon tone={tone} />
      <a href="/">{formatCount(problemGroups.length, 'problem')}</a>
      <span class="clip">
        {toSentenceCase(worst.title)}
        {problemGroups.length > 1 && `, and ${problemGroups.length - 1} more`}
      </span>
    </aside>
  );
}
