package grove

import (
	"log/slog"
	"os"
	"strings"
	"sync"
)

// authFile is a regular file that GROVE_AUTH_FILE names. It is read again for each login.
type authFile struct {
	path string

	mu       sync.Mutex
	lastGood []string
	// isInvalid is true if the last read has failed.
	isInvalid bool
}

// isRegularFile is false for a pipe, which can be read only once, and can block its reader.
func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// readAuthFile returns the credentials in a file, which has one per line.
func readAuthFile(path string) (credentials []string, err error) {
	text, err := readText("GROVE_AUTH_FILE", path)
	if err != nil {
		return nil, err
	}
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
		if line = unquote(line); line != "" {
			credentials = append(credentials, line)
		}
	}
	return credentials, checkCredentials(credentials)
}

// current returns the last valid content while the file is missing, empty or malformed, as it can be during an update.
func (f *authFile) current(logger *slog.Logger) []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	var credentials []string
	var err error = newError(ErrBadArguments, "", "GROVE_AUTH_FILE: %s is missing or not a regular file", f.path)
	if isRegularFile(f.path) {
		credentials, err = readAuthFile(f.path)
	}
	wasInvalid := f.isInvalid
	if f.isInvalid = err != nil || len(credentials) == 0; !f.isInvalid {
		f.lastGood = credentials
	} else if !wasInvalid {
		logger.Warn("grove: using the last valid content of GROVE_AUTH_FILE", "error", err)
	}
	return f.lastGood
}
