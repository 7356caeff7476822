import { parentOf } from '@grove/wire/client/znode-path';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatCount } from '../human';
import { hashOf, go } from '../route';
import { useStore } from '../store';
import { UserText } from '../user-text';
import { ancestorsOf } from './paths';
import type { Row } from './tree-rows';
import { tree } from './tree-store';
import { isEphemeral } from './znode';

/** Height of a row, in pixels. Rows are taller on touch screens so that they are easier to tap. */
const rowPx = matchMedia('(pointer: coarse)').matches ? 40 : 28;
/** Number of extra rows rendered above and below the viewport, so that fast scrolling shows no gaps. */
const overscanRows = 10;

/** A virtualized list of the expanded tree. `selected` is the path of the znode in the details pane, or empty if no znode is selected. */
export function TreeList({ selected }: { readonly selected: string }) {
  const version = useStore(tree.version);
  const frame = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ top: 0, height: 800 });
  /** Path of the row with the keyboard focus. */
  const [active, setActive] = useState(selected === '' ? '/' : selected);
  /** Path to keep in view until the user scrolls or operates the tree. Its row moves while pages of children, which are unsorted, arrive. */
  const scrollTarget = useRef('');
  /** The scroll position that `showScrollTarget` left. Any other position means that the user has scrolled. */
  const placedTop = useRef(0);
  /** The ancestors of the target row that were expanded again. Once is enough, and an unreadable ancestor would otherwise cause a loop. */
  const reopened = useRef(new Set<string>());
  /** The top visible row and its scroll offset. They are used to keep that row in place when rows are inserted above it. */
  const edge = useRef({ path: '/', offset: 0 });

  const edgeIndex = tree.rows.indexOf(edge.current.path);
  const top = view.top === 0 || edgeIndex < 0 ? view.top : edgeIndex * rowPx + edge.current.offset;
  const first = Math.max(0, Math.floor(top / rowPx) - overscanRows);
  const rows = tree.rows.slice(first, Math.ceil(view.height / rowPx) + 2 * overscanRows);

  const updateViewport = (): void => {
    const element = frame.current;
    if (element === null) return;
    const index = Math.floor(element.scrollTop / rowPx);
    edge.current = { path: tree.rows.slice(index, 1)[0]?.path ?? '/', offset: element.scrollTop - index * rowPx };
    setView({ top: element.scrollTop, height: element.clientHeight });
  };
  const show = (path: string): void => {
    const element = frame.current;
    const index = tree.rows.indexOf(path);
    if (element === null || index < 0) return;
    const top = index * rowPx;
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top + rowPx > element.scrollTop + element.clientHeight) element.scrollTop = top + rowPx - element.clientHeight;
    updateViewport();
  };

  /** Centers the target row if it is loaded but out of view. */
  const showScrollTarget = (): void => {
    const element = frame.current;
    if (element === null) return;
    const rowTop = scrollTarget.current === '' ? -1 : tree.rows.indexOf(scrollTarget.current) * rowPx;
    if (rowTop >= 0 && (rowTop < element.scrollTop - 1 || rowTop + rowPx > element.scrollTop + element.clientHeight + 1)) {
      element.scrollTop = rowTop - (element.clientHeight - rowPx) / 2;
      updateViewport();
    }
    placedTop.current = element.scrollTop;
  };
  const onScroll = (): void => {
    if (frame.current?.offsetParent !== null && frame.current?.scrollTop !== placedTop.current) scrollTarget.current = '';
    updateViewport();
  };

  useEffect(() => {
    const element = frame.current;
    if (element === null) return undefined;
    const observer = new ResizeObserver(() => {
      updateViewport();
      showScrollTarget();
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  // Reveal the selected znode, for example after the user follows a link.
  useEffect(() => {
    if (selected === '') return undefined;
    const reveal = (): void => {
      for (const path of ancestorsOf(selected)) tree.open(path);
      setActive(selected);
      scrollTarget.current = selected;
      reopened.current.clear();
      showScrollTarget();
    };
    // A link to the znode that is already selected does not change the route.
    const onClick = ({ target }: MouseEvent): void => {
      if (target instanceof Element && target.closest('a')?.hash === hashOf('tree', selected)) reveal();
    };
    reveal();
    addEventListener('click', onClick);
    return () => removeEventListener('click', onClick);
  }, [selected]);
  useLayoutEffect(() => {
    // `top` was computed before this render, so it must be applied first. Otherwise it would undo the scroll to the target row.
    const element = frame.current;
    if (element !== null && element.scrollTop > 0 && Math.abs(element.scrollTop - top) >= 1) element.scrollTop = top;
    // An ancestor that was just created collapses if it is expanded before the connected replica or the watch has reported it.
    const collapsed = scrollTarget.current === '' ? undefined : ancestorsOf(scrollTarget.current).find((path) => !tree.rows.isOpen(path));
    if (collapsed !== undefined && tree.rows.indexOf(collapsed) >= 0 && !reopened.current.has(collapsed)) {
      reopened.current.add(collapsed);
      tree.open(collapsed);
    }
    showScrollTarget();
  }, [version]);
  // Any render can shorten the list, for example while it is reloaded. The browser then scrolls up, which is not the user's doing.
  useLayoutEffect(() => {
    const element = frame.current;
    if (element !== null && placedTop.current > element.scrollHeight - element.clientHeight) placedTop.current = element.scrollTop;
  });
  useEffect(() => void tree.setVisiblePaths(rows.map(({ path }) => path)), [version, view]);

  const move = (index: number): void => {
    const [row] = tree.rows.slice(Math.min(Math.max(0, index), tree.rows.count - 1), 1);
    if (row === undefined) return;
    setActive(row.path);
    show(row.path);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const index = Math.max(0, tree.rows.indexOf(active));
    const page = Math.max(1, Math.floor(view.height / rowPx) - 1);
    const isOpen = tree.rows.isOpen(active);
    const steps: Readonly<Record<string, () => void>> = {
      ArrowDown: () => move(index + 1),
      ArrowUp: () => move(index - 1),
      PageDown: () => move(index + page),
      PageUp: () => move(index - page),
      Home: () => move(0),
      End: () => move(tree.rows.count - 1),
      ArrowRight: () => (isOpen ? move(index + 1) : tree.open(active)),
      ArrowLeft: () => (isOpen ? tree.close(active) : move(tree.rows.indexOf(parentOf(active)))),
      Enter: () => go('tree', active),
      ' ': () => tree.toggle(active),
      // The edit, create and delete shortcuts act on the znode in the details pane. If a different row has the focus, the first key press
      // opens that row's znode instead.
      ...(active !== (selected || '/') && Object.fromEntries(['e', 'n', 'Delete'].map((key) => [key, () => go('tree', active)]))),
    };
    const step = steps[event.key];
    if (step === undefined) return;
    event.preventDefault();
    scrollTarget.current = '';
    step();
  };

  return (
    <div
      class="tree-list"
      role="tree"
      aria-label="Znodes"
      tabIndex={0}
      ref={frame}
      onScroll={onScroll}
      onPointerDown={() => (scrollTarget.current = '')}
      onKeyDown={onKeyDown}
      {...(rows.some(({ path }) => path === active) && { 'aria-activedescendant': idOf(active) })}
    >
      <div class="tree-height" role="presentation" style={{ height: `${tree.rows.count * rowPx}px` }}>
        {rows.map((row, index) => (
          <TreeRow
            key={row.path}
            row={row}
            top={(first + index) * rowPx}
            isActive={row.path === active}
            isSelected={row.path === selected}
          />
        ))}
      </div>
    </div>
  );
}

function TreeRow({
  row: { path, name, level, isOpen, position, siblings },
  top,
  isActive,
  isSelected,
}: {
  readonly row: Row;
  readonly top: number;
  readonly isActive: boolean;
  readonly isSelected: boolean;
}) {
  const stat = tree.statOf(path);
  const children = stat?.numChildren ?? 0;
  const mayOpen = isOpen || stat === null || children > 0;
  const classes = ['tree-row', isActive && 'active', tree.isFresh(path) && 'flash'].filter(Boolean).join(' ');
  return (
    <div
      id={idOf(path)}
      class={classes}
      role="treeitem"
      aria-level={level}
      aria-posinset={position}
      aria-setsize={siblings}
      aria-selected={isSelected}
      {...(mayOpen && { 'aria-expanded': isOpen })}
      style={{ top: `${top}px`, height: `${rowPx}px`, paddingLeft: `${(level - 1) * 0.9}rem` }}
      onClick={(event) => {
        // With a modifier key, let the browser open the link in another tab.
        if (!event.ctrlKey && !event.metaKey && !event.shiftKey) go('tree', path);
      }}
    >
      <span
        class="twist"
        aria-hidden="true"
        onClick={(event) => {
          event.stopPropagation();
          if (mayOpen) tree.toggle(path);
        }}
      >
        {mayOpen ? (isOpen ? '▾' : '▸') : ''}
      </span>
      <a class="name" href={hashOf('tree', path)} tabIndex={-1}>
        <UserText text={name} />
      </a>
      {stat !== null && isEphemeral(stat) && (
        <span class="badge" title="Ephemeral: deleted when its session ends">
          ephemeral
        </span>
      )}
      {children > 0 && (
        <span class="count" title={`${formatCount(children)} children`}>
          {isOpen && !tree.rows.isComplete(path) ? `${formatCount(tree.rows.childrenKnown(path))} of ` : ''}
          {formatCount(children)}
        </span>
      )}
    </div>
  );
}

function idOf(path: string): string {
  return `znode:${encodeURIComponent(path)}`;
}
