/** Lists the errors and warnings that the server has found in the files of the deploy draft. */
import type { Checked, Remark } from '../../protocol/deploy.js';
import { Button } from '../ui/button.js';
import { Status, ToneIcon } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';
import { countText } from '../ui/words.js';
import * as draft from './draft.js';

export function Remarks({ onVariable }: { onVariable: (name: string) => void }) {
  const { checked, failure = draft.obstacle.value } = draft.verdict.value ?? {};
  const remarks: Remark[] = failure === '' ? (checked?.remarks ?? []) : [{ severity: 'error', text: failure }];
  return (
    <div class="deploy-remarks" aria-busy={draft.isChecking.value}>
      <div class="deploy-verdict" role="status">
        <Status {...standingOf(remarks, checked)} />
      </div>
      {remarks.length > 0 && (
        <ul aria-label="Problems and warnings" tabIndex={0}>
          {remarks.map(({ severity, text, place, variable }, index) => (
            <li key={index}>
              <ToneIcon tone={severity === 'error' ? 'bad' : 'warn'} />
              <p>
                <span class="unseen">{severity}: </span>
                {place && (
                  <button
                    type="button"
                    class="deploy-place code"
                    onClick={() => (draft.goal.value = { path: place.path, place: { ...place } })}
                  >
                    <bdi>{place.path}</bdi>:{place.line}:{place.column}
                  </button>
                )}
                <Sentence text={text} stop="" />
              </p>
              {variable !== undefined && (
                <Button label={`Set ${variable}`} onClick={() => onVariable(variable)}>
                  Set
                </Button>
              )}
            </li>
          ))}
          {checked && checked.more > 0 && <li class="soft">and {checked.more.toLocaleString('en')} more</li>}
        </ul>
      )}
    </div>
  );
}

function standingOf(remarks: readonly Remark[], checked: Checked | undefined): Standing {
  if (draft.isEmpty.value) return { tone: 'idle', word: 'Problems are marked as you type' };
  if (draft.isChecking.value) return { tone: 'busy', word: 'Checking' };
  const errors = remarks.filter(({ severity }) => severity === 'error').length;
  if (errors > 0) return { tone: 'bad', word: countText(errors, 'problem') + (checked?.more ? ' or more' : '') };
  const services = countText(checked?.services ?? 0, 'service');
  if (!checked?.name) return { tone: 'warn', word: `${services}. The stack needs a name` };
  if (remarks.length > 0) return { tone: 'warn', word: `${services}, ${countText(remarks.length, 'warning')}` };
  return { tone: 'good', word: `${services}, no problems` };
}
