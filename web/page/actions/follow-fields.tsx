/** The form that makes a stack follow a git branch, or changes how it does. */
import { useState } from 'preact/hooks';
import { compareNaturally } from '../../../lib/human.js';
import type { ActionByKind } from '../../protocol/actions.js';
import { nodes } from '../link/cluster.js';
import { FormField } from '../ui/layout.js';
import { Checkbox, TextInput, type FieldsProps } from './fields.js';

type FollowAction = ActionByKind<'follow-stack'>;
type TextKey = 'stack' | 'branch' | 'folder' | 'composeFiles' | 'hostFingerprint' | 'webUrl';

const isHttps = (url: string): boolean => /^\s*https:/i.test(url);

export function FollowFields({ action, onChange }: FieldsProps<FollowAction>) {
  const [{ stack: givenStack, url: givenUrl }] = useState(action);
  const bind = (key: TextKey) => ({
    value: action[key],
    onText: (text: string) => onChange({ ...action, [key]: text }),
  });
  const usesHttps = isHttps(action.url);
  // A token that was typed for one address must not go to the next unnoticed.
  const setUrl = (url: string) => onChange({ ...action, url, token: usesHttps && !isHttps(url) ? '' : action.token });
  const tokenHint = usesHttps
    ? 'A private repository needs one. If it may write statuses, each commit shows its result.'
    : 'Optional. With one that may write statuses, each commit shows its result.';
  const nodeNames = new Set([...nodes.list().map(({ name }) => name), action.buildNode].filter(Boolean));
  return (
    <>
      {givenStack === '' && (
        <FormField label="Stack">
          <TextInput autofocus placeholder="shop" {...bind('stack')} />
        </FormField>
      )}
      <FormField label="Repository" hint="With SSH, you get a deploy key. With https://, a token reads it.">
        <TextInput
          class="code"
          autofocus={givenStack !== ''}
          placeholder="git@example.com:acme/shop.git"
          value={action.url}
          onText={setUrl}
        />
      </FormField>
      <FormField
        label="Token"
        hint={givenUrl === '' ? tokenHint : `${tokenHint} If empty, the token for this server stays.`}
      >
        <input
          type="password"
          autocomplete="new-password"
          value={action.token}
          onInput={({ currentTarget }) => onChange({ ...action, token: currentTarget.value })}
        />
      </FormField>
      <div class="action-pair">
        <FormField label="Branch">
          <TextInput placeholder="main" {...bind('branch')} />
        </FormField>
        <FormField label="Folder">
          <TextInput placeholder="The top of the repository" {...bind('folder')} />
        </FormField>
      </div>
      <details>
        <summary class="soft small">More settings</summary>
        <div class="action-fields action-more">
          <FormField label="Compose files" hint="By their paths from the folder, with commas between them.">
            <TextInput class="code" placeholder="compose.yaml" {...bind('composeFiles')} />
          </FormField>
          <FormField label="Node for builds">
            <select
              value={action.buildNode}
              onChange={({ currentTarget }) => onChange({ ...action, buildNode: currentTarget.value })}
            >
              <option value="">The leader</option>
              {[...nodeNames].sort(compareNaturally).map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </FormField>
          {!usesHttps && (
            <FormField label="Host key" hint="Accept only this fingerprint of the server. It replaces a pinned one.">
              <TextInput class="code" placeholder="SHA256:…" {...bind('hostFingerprint')} />
            </FormField>
          )}
          {!usesHttps && (
            <FormField label="Web address" hint="For commit statuses, if the server's pages have another port or path.">
              <TextInput class="code" placeholder="https://example.com:3000" {...bind('webUrl')} />
            </FormField>
          )}
          <Checkbox checked={action.isAdmin} onCheck={(isAdmin) => onChange({ ...action, isAdmin })}>
            Give commits the role admin. Whoever can push is then root on every node
          </Checkbox>
        </div>
      </details>
    </>
  );
}
