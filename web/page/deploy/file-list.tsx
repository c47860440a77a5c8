/** Lists the files of the deploy draft, and the files that the Compose files refer to but that are still missing. */
import { ArrowUp, File as FileIcon, FileCode, FileQuestionMark, FolderOpen, Plus, X } from 'lucide-preact';
import { Button } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { Tag } from '../ui/status.js';
import { Chooser } from './chooser.js';
import * as draft from './draft.js';
import { withEarlier, type DraftFile } from './files.js';
import { chosenFolder } from './folder.js';
import { take, takeAs } from './intake.js';

export function FileList() {
  const all = draft.files.value;
  const compose = all.filter(({ isCompose }) => isCompose);
  const missing = (draft.verdict.value?.checked?.wanted ?? []).filter(
    ({ path, isRequired }) => isRequired && !all.some((file) => file.path === path),
  );
  return (
    <Card title="Files" isFlush>
      <ul class="deploy-files">
        {[...compose, ...all.filter(({ isCompose }) => !isCompose)].map((file) => (
          <Row key={file.path} file={file} turn={compose.length > 1 ? compose.indexOf(file) + 1 : 0} />
        ))}
        {missing.map(({ path }) => (
          <li key={path} class="deploy-missing">
            <FileQuestionMark />
            <bdi class="clip" title={path}>
              {path}
            </bdi>
            <Tag tone="warn">missing</Tag>
            <Chooser of="file" label={`Choose ${path}`} onFiles={([file]) => file && void takeAs(path, file)}>
              Choose
            </Chooser>
          </li>
        ))}
      </ul>
      <div class="deploy-add column tight">
        <div class="row">
          <Chooser of="files" icon={Plus} onFiles={(files) => void take(files)}>
            Add files
          </Chooser>
          <Chooser of="folder" icon={FolderOpen} onFiles={(files) => void take([], [chosenFolder(files)])}>
            Open a folder
          </Chooser>
        </div>
        <p class="soft small">
          Or drop them on this page. From a folder, only the files that the stack refers to are uploaded.
        </p>
      </div>
    </Card>
  );
}

/** `mergeOrder`: the file's position among several Compose files, from 1. Otherwise 0. */
function Row({ file, turn }: { file: DraftFile; turn: number }) {
  const { path, isCompose } = file;
  const isUnused = !draft.isChecking.value && draft.verdict.value?.checked?.used.includes(path) === false;
  const Icon = isCompose ? FileCode : FileIcon;
  return (
    <li>
      <button
        type="button"
        class="deploy-file"
        aria-current={draft.shown.value === file}
        title={path}
        onClick={() => (draft.goal.value = { path })}
      >
        <Icon />
        <bdi class="clip">{path}</bdi>
        {turn > 0 && <Tag>{turn === 1 ? 'first' : 'overrides'}</Tag>}
        {isUnused && <Tag>not used</Tag>}
      </button>
      {turn > 1 && (
        <Button
          look="quiet"
          icon={ArrowUp}
          label={`Read ${path} earlier`}
          onClick={() => (draft.files.value = withEarlier(draft.files.value, file))}
        />
      )}
      {!draft.isEmpty.value && (
        <Button look="quiet" icon={X} label={`Remove ${path}`} onClick={() => draft.remove(file)} />
      )}
    </li>
  );
}
