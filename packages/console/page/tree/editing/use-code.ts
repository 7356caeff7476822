import { useEffect, useState } from 'preact/hooks';
import { loadChunk } from '../../load-chunk';
import type * as Chunk from './code-mirror';
import { detectSyntax, type Syntax, type SyntaxProblem } from './syntax';

/** The text is checked after the user has stopped typing for this long. */
const checkDelayMs = 250;

/** The state that a form shares with its `CodeField`. */
export interface Code {
  readonly text: string;
  readonly syntax: Syntax;
  readonly chooseSyntax: (syntax: Syntax) => void;
  /** The result of the last check, which can lag behind `text`. */
  readonly problem: SyntaxProblem | null;
  /** Checks the text immediately, and returns true if it is valid. */
  readonly check: () => boolean;
  /** Null until CodeMirror has loaded. */
  readonly chunk: typeof Chunk | null;
  readonly loadError: unknown;
}

/** Loads the code editor, and detects and checks the syntax of the data of the znode named `name`. */
export function useCode(name: string, text: string, isHex = false): Code {
  const [chunk, setChunk] = useState<typeof Chunk | null>(null);
  const [loadError, setLoadError] = useState<unknown>(null);
  const [problem, setProblem] = useState<SyntaxProblem | null>(null);
  // A syntax that was detected in the initial text stays selected, so that an edit which breaks the first line is reported.
  const [chosen, chooseSyntax] = useState<Syntax | null>(() => {
    const detected = detectSyntax(name, text);
    return detected === 'text' ? null : detected;
  });
  const syntax = isHex ? 'hex' : (chosen ?? detectSyntax(name, text));
  const check = (): boolean => {
    const found = chunk?.findProblem(syntax, text) ?? null;
    setProblem(found);
    return found === null;
  };
  useEffect(() => {
    loadChunk('the code editor', import('./code-mirror')).then(setChunk, setLoadError);
  }, []);
  useEffect(() => {
    const timer = setTimeout(check, checkDelayMs);
    return () => clearTimeout(timer);
  }, [chunk, syntax, text]);
  return { text, syntax, chooseSyntax, problem, check, chunk, loadError };
}
