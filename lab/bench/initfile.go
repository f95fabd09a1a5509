//go:build linux

package bench

import (
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// installation is what `muster init` has written. Nodes that use it run without --dev, as an operator's do.
type installation struct {
	config         string
	jwtKey, apiKey string
	clientTLS      *tls.Config
}

// runInit runs a program's `muster init` in dir, and reads what clients and a backend need.
func runInit(program, dir string) (*installation, error) {
	if out, err := command(program, "init", dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s init: %w: %s", program, err, out)
	}
	jwtKey, jwtErr := os.ReadFile(filepath.Join(dir, "jwt.key"))
	apiKey, apiErr := os.ReadFile(filepath.Join(dir, "api.key"))
	certPEM, certErr := os.ReadFile(filepath.Join(dir, "tls.crt"))
	if err := errors.Join(jwtErr, apiErr, certErr); err != nil {
		return nil, err
	}
	return &installation{
		config:    filepath.Join(dir, "muster.yaml"),
		jwtKey:    strings.TrimSpace(string(jwtKey)),
		apiKey:    strings.TrimSpace(string(apiKey)),
		clientTLS: trustCertificate(certPEM),
	}, nil
}
