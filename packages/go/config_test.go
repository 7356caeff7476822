package grove

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func fileWith(t *testing.T, content string) string {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func resolveWith(config Config, environment map[string]string) (Config, error) {
	return config.resolve(func(name string) string { return environment[name] })
}

func TestEndpointsAreNormalized(t *testing.T) {
	got, _, err := parseEndpoints([]string{"[fe80::1%eth0]:1/app,bücher.example:1,a_1:07411"})
	want := []string{"[fe80::1%eth0]:1", "xn--bcher-kva.example:1", "a_1:7411"}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestInvalidSettingsAreRejected(t *testing.T) {
	password := func(context.Context) (string, error) { return "hunter2", nil }
	for name, test := range map[string]struct {
		config      Config
		environment map[string]string
	}{
		"empty list":           {config: Config{Endpoints: []string{""}}},
		"no port":              {config: Config{Endpoints: []string{"host"}}},
		"no host":              {config: Config{Endpoints: []string{":7411"}}},
		"port out of range":    {config: Config{Endpoints: []string{"host:65536"}}},
		"URL":                  {config: Config{Endpoints: []string{"http://host:7411"}}},
		"relative chroot":      {config: Config{Chroot: "app"}},
		"chroot with ..":       {config: Config{Endpoints: []string{"a:1/app/.."}}},
		"trailing slash":       {environment: map[string]string{"GROVE_CHROOT": "/app/"}},
		"different suffixes":   {config: Config{Endpoints: []string{"a:1/x", "b:1/y"}}},
		"suffix and option":    {config: Config{Endpoints: []string{"a:1/x"}, Chroot: "/y"}},
		"cluster ID":           {config: Config{ClusterID: "production"}},
		"no password":          {config: Config{Username: "bob"}},
		"two passwords":        {config: Config{Username: "bob", Password: "hunter2", PasswordFunc: password}},
		"no user name":         {config: Config{PasswordFunc: password}},
		"malformed file":       {environment: map[string]string{"GROVE_AUTH_FILE": fileWith(t, "bob:hunter2")}},
		"timeout without unit": {config: Config{SessionTimeout: 10000}},
		"no scheme":            {environment: map[string]string{"GROVE_AUTH": "bob:hunter2"}},
		"UTF-16 without a BOM": {environment: map[string]string{"GROVE_AUTH_FILE": fileWith(t, "b\x00")}},
		"empty file":           {environment: map[string]string{"GROVE_AUTH_FILE": fileWith(t, "\n")}},
		"CA that is not PEM":   {environment: map[string]string{"GROVE_TLS_CA": fileWith(t, "text")}},
		"key without cert":     {environment: map[string]string{"GROVE_TLS_KEY": fileWith(t, "hunter2")}},
	} {
		if _, err := resolveWith(test.config, test.environment); !errors.Is(err, ErrBadArguments) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestEnvironmentAppliesOnlyWithoutEndpoints(t *testing.T) {
	environment := map[string]string{
		"GROVE_ENDPOINTS":       "a:1, [::1]:2/app,",
		"GROVE_AUTH":            "digest:a:b",
		"GROVE_AUTH_FILE":       fileWith(t, "\ufeffpassword:bob:two words\r\n\r\n"),
		"GROVE_TOKEN_FILE":      fileWith(t, "\"token\"\n"),
		"GROVE_TLS_SERVER_NAME": "'grove'\r\n",
	}
	config, err := resolveWith(Config{}, environment)
	if err != nil {
		t.Fatal(err)
	}
	token, _ := config.TokenFunc(t.Context())
	got := slices.Concat(config.Endpoints, config.Credentials, config.authFile.current(config.Logger), []string{token, config.TLS.ServerName, config.Chroot})
	if want := []string{"a:1", "[::1]:2", "digest:a:b", "password:bob:two words", "token", "grove", "/app"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	config, err = resolveWith(Config{Endpoints: []string{"b:1"}}, environment)
	if err != nil || config.Credentials != nil || config.authFile != nil || config.TokenFunc != nil || config.TLS != nil {
		t.Errorf("got %+v, %v", config, err)
	}
}

func TestAuthFileKeepsItsLastValidContent(t *testing.T) {
	file, log := fileWith(t, "password:bob:old"), &strings.Builder{}
	config, err := resolveWith(Config{Logger: slog.New(slog.NewTextHandler(log, nil))}, map[string]string{"GROVE_AUTH_FILE": file})
	if err != nil {
		t.Fatal(err)
	}
	check := func(err error, want string) {
		t.Helper()
		if got, _ := (&Client{config: config}).passwords(t.Context()); err != nil || !slices.Equal(got, []string{want}) {
			t.Fatalf("got %q, want %q (%v)", got, want, err)
		}
	}
	check(os.WriteFile(file, []byte("password:bob:new"), 0o600), "password:bob:new")
	for _, content := range []string{"", `""`, "bob:hunter2", "password:bob:newer\npassw", "\xff\xfe"} {
		check(os.WriteFile(file, []byte(content), 0o600), "password:bob:new")
	}
	check(os.Remove(file), "password:bob:new")
	check(os.WriteFile(file, []byte("password:bob:newest"), 0o600), "password:bob:newest")
	if strings.Count(log.String(), "\n") != 1 || strings.Contains(log.String(), "hunter2") {
		t.Fatalf("logged %s", log)
	}
}

func TestAuthFileThatIsAPipeHasFixedCredentials(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a pipe has no path")
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	writer.WriteString("password:bob:secret")
	writer.Close()
	config, err := resolveWith(Config{}, map[string]string{"GROVE_AUTH_FILE": fmt.Sprint("/dev/fd/", reader.Fd())})
	if err != nil || config.authFile != nil || !slices.Equal(config.Credentials, []string{"password:bob:secret"}) {
		t.Fatalf("got %+v, %v", config, err)
	}
}
