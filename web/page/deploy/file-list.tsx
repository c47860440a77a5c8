/**
 * Lists the files that the user is about to deploy (the `draft`), and the files that the Compose files refer to but
 * that are still missing. The server's last check of the draft reports the missing files as `wanted`, and the files
 * that it has read as `used`.
 */
import {
  ArrowUp,
  File as FileIcon,
  FileCode,
  FilePlus,
  FileQuestionMark,
  Folder,
  FolderOpen,
  Plus,
  X,
} from 'lucide-preact';
import { useState } from 'preact/hooks';
import { webUiLimits } from '../../../lib/limits/web-ui.js';
import { isWithin } from '../../../lib/relative-paths.js';
import { formatShortList } from '../../../lib/short-list.js';
import { Button } from '../ui/button.js';
import { formatCount } from '../ui/format.js';
import { Card } from '../ui/layout.js';
import { Tag } from '../ui/status.js';
import { FilePicker } from './file-picker.js';
import * as draft from './draft.js';
import { createDraftFile, withFileMovedUp, type DraftFile } from './files.js';
import { createPickedFolder } from './folder.js';
import { importFiles, importFileAs, importFilesInto, listUnusedFolders } from './import-files.js';

export function FileList() {
  const draftFiles = draft.files.value;
  const { origin, content } = draft.current.value;
  const { hostMounts } = origin;
  const { folderPaths, mounts } = draft.mounted.value;
  const omittedMounts = content.checkout
    ? []
    : origin.omittedMounts.filter((path) => !folderPaths.some((folder) => isWithin(path, folder)));
  const compose = draftFiles.filter(({ isCompose }) => isCompose);
  const missing = (draft.lastCheck.value?.checked?.wanted ?? []).filter(
    ({ path, isRequired }) => isRequired && !draftFiles.some((file) => file.path === path),
  );
  const byMount = Map.groupBy(
    draft.folderFiles.value,
    (file) => mounts.find(({ path }) => isWithin(file.path, path))?.path,
  );
  return (
    <Card title="Files" isFlush>
      <ul class="deploy-files">
        {[...compose, ...draftFiles.filter(({ isCompose }) => !isCompose)].map((file) => (
          <FileRow key={file.path} file={file} mergeOrder={compose.length > 1 ? compose.indexOf(file) + 1 : 0} />
        ))}
        {[...byMount].map(([path = '.', files]) => (
          <MountRows key={path} path={path} files={files} />
        ))}
        {listUnusedFolders().map(({ name }, index) => (
          <li key={index} class="deploy-missing">
            <Folder />
            <bdi class="clip">{name}/</bdi>
            <Tag tone="warn">not used</Tag>
          </li>
        ))}
        {missing.map(({ path }) => (
          <li key={path} class="deploy-missing">
            <FileQuestionMark />
            <bdi class="clip" title={path}>
              {path}
            </bdi>
            <Tag tone="warn">missing</Tag>
            <FilePicker
              mode="file"
              label={`Choose ${path}`}
              onFiles={([file]) => file && void importFileAs(path, file)}
            >
              Choose
            </FilePicker>
          </li>
        ))}
      </ul>
      <div class="deploy-add column tight">
        <div class="row">
          <AddFiles />
          <FilePicker
            mode="folder"
            icon={FolderOpen}
            onFiles={(files) => void importFiles([], [createPickedFolder(files)])}
          >
            Open a folder
          </FilePicker>
          <NewFileForm />
        </div>
        <p class="soft small">
          Or drop them on this page. From a folder, only the files that the stack reads or mounts are uploaded.
        </p>
        {hostMounts.length > 0 && (
          <p class="soft small deploy-omitted">
            Tasks mount {formatShortList(hostMounts)} from a host, so edit that there.
          </p>
        )}
        {omittedMounts.length > 0 && (
          <p class="soft small deploy-omitted">
            To change {formatShortList(omittedMounts)}, drop the project's folder.
          </p>
        )}
      </div>
    </Card>
  );
}

/** A browser tells only the name of a picked file, so the user chooses its folder. */
function AddFiles() {
  const [chosen, setChosen] = useState('');
  const folders = draft.mountedFolders.value;
  const folder = folders.includes(chosen) ? chosen : '';
  return (
    <div class={folders.length > 0 ? 'row deploy-new' : 'row'}>
      <FilePicker
        mode="files"
        icon={Plus}
        onFiles={(files) => void (folder === '' ? importFiles(files) : importFilesInto(folder, files))}
      >
        Add files
      </FilePicker>
      {folders.length > 0 && (
        <select
          aria-label="Folder for added files"
          value={folder}
          onChange={({ currentTarget }) => setChosen(currentTarget.value)}
        >
          <option value="">to the project</option>
          {folders.map((path) => (
            <option key={path} value={path}>
              to {path}/
            </option>
          ))}
        </select>
      )}
    </div>
  );
}

/** A folder may have thousands of files, so they are listed only on request. */
function MountRows({ path, files }: { path: string; files: readonly DraftFile[] }) {
  const [isOpen, setOpen] = useState(false);
  const isFile = files[0]?.path === path;
  return (
    <>
      {!isFile && (
        <li>
          <button type="button" class="deploy-file" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? <FolderOpen /> : <Folder />}
            <bdi class="clip">{path}/</bdi>
            <Tag>{formatCount(files.length, 'file')}</Tag>
          </button>
        </li>
      )}
      {(isOpen || isFile) && files.map((file) => <FileRow key={file.path} file={file} mergeOrder={0} />)}
    </>
  );
}

/** `mergeOrder`: the file's position among several Compose files, from 1. Otherwise 0. */
function FileRow({ file, mergeOrder }: { file: DraftFile; mergeOrder: number }) {
  const { path, isCompose } = file;
  const { used, mounts = [] } = draft.lastCheck.value?.checked ?? {};
  const isMounted = !isCompose && draft.isMounted(path);
  const isUnused = !isMounted && !draft.isChecking.value && used?.includes(path) === false;
  // Without its file, such a mount would keep the deployed one.
  const isMountItself = mounts.some((mount) => mount.path === path);
  const Icon = isCompose ? FileCode : FileIcon;
  return (
    <li>
      <button
        type="button"
        class="deploy-file"
        aria-current={draft.openFile.value === file}
        title={path}
        onClick={() => (draft.editorTarget.value = { path })}
      >
        <Icon />
        <bdi class="clip">{path}</bdi>
        {mergeOrder > 0 && <Tag>{mergeOrder === 1 ? 'first' : 'overrides'}</Tag>}
        {isMounted && <Tag>mounted</Tag>}
        {isUnused && <Tag>not used</Tag>}
      </button>
      {mergeOrder > 1 && (
        <Button
          variant="quiet"
          icon={ArrowUp}
          label={`Read ${path} earlier`}
          onClick={() => draft.setFiles(withFileMovedUp(draft.files.value, file))}
        />
      )}
      {!draft.isEmpty.value && !isMountItself && (
        <Button variant="quiet" icon={X} label={`Remove ${path}`} onClick={() => draft.removeFile(file)} />
      )}
    </li>
  );
}

/** Names with single slashes between them, none of which is "." or "..". */
const PATH_PATTERN = String.raw`(\./)?(?!(.*/)?\.\.?(/|$))[^\/]+(/[^\/]+)*`;

function NewFileForm() {
  const [text, setText] = useState<string>();
  if (text === undefined)
    return (
      <Button icon={FilePlus} onClick={() => setText('')}>
        New file
      </Button>
    );
  const create = (event: Event): void => {
    event.preventDefault();
    const path = text.replace(/^\.\//, '');
    if (![...draft.files.value, ...draft.folderFiles.value].some((file) => file.path === path))
      draft.putFile({ ...createDraftFile(path, new Uint8Array()), source: 'editor' });
    draft.editorTarget.value = { path };
    setText(undefined);
  };
  return (
    <form class="row deploy-new" onSubmit={create} onKeyDown={({ key }) => key === 'Escape' && setText(undefined)}>
      <input
        ref={(input) => void (text === '' && input?.focus())}
        aria-label="Path of the new file"
        placeholder="conf/site.conf"
        title="A path in the project's folder"
        required
        pattern={PATH_PATTERN}
        maxLength={webUiLimits.page_path_max}
        value={text}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <Button type="submit">Create</Button>
    </form>
  );
}
