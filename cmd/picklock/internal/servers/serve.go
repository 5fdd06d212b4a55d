package servers

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/server"
)

// NewServe makes the command serve.
func NewServe() *cobra.Command {
	var listen string
	cmd := &cobra.Command{
		Use:   "serve [DIR]",
		Short: "Show runs in a browser",
		Long: `Serve shows a directory of runs, by default ` + cli.OutputFolder + `, in a browser on this
machine: the tables, campaigns, runs and figures in it and below it, and all
their files. It writes nothing, and shows nothing outside the directory.`,
		Example: `  picklock serve
  picklock serve picklock-out --listen 127.0.0.1:0`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			folder := cli.OutputFolder
			if len(args) == 1 {
				folder = args[0]
			} else if len(args) > 1 {
				return cli.Usage("want one directory, not %d", len(args))
			}
			return serveFolder(cmd, folder, listen)
		},
	}
	cmd.Flags().StringVar(&listen, "listen", "127.0.0.1:7057", "loopback `address`; port 0 takes a free one")
	return cmd
}

// Serve serves until the command is interrupted. It prints the line, in which %s stands for the address.
func Serve(cmd *cobra.Command, listen, line string, run func(context.Context, net.Listener) error) error {
	listener, err := listenLoopback(listen)
	if err != nil {
		return err
	}
	fmt.Fprintln(cmd.OutOrStdout(), strings.Replace(line, "%s", listener.Addr().String(), 1))
	if err := run(cmd.Context(), listener); err != nil {
		return cli.Internal(err)
	}
	return nil
}

// serveFolder shows a folder of runs until the command is interrupted.
func serveFolder(cmd *cobra.Command, folder, listen string) error {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return fmt.Errorf("%s: %w; want a directory of runs", folder, cli.Cause(err))
	}
	defer root.Close()
	return Serve(cmd, listen, "http://%s/ shows "+visible.Line(folder),
		func(ctx context.Context, listener net.Listener) error {
			return serveHTTP(ctx, listener, server.New(root))
		})
}

// serveHTTP serves until ctx ends.
func serveHTTP(ctx context.Context, listener net.Listener, handler http.Handler) error {
	s := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	stop := context.AfterFunc(ctx, func() { _ = s.Close() })
	defer stop()
	if err := s.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// listenLoopback opens the address of a --listen flag.
func listenLoopback(listen string) (net.Listener, error) {
	if err := CheckLoopback(listen); err != nil {
		return nil, cli.Usage("--listen %q: %w", listen, err)
	}
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		var cause *net.OpError
		if errors.As(err, &cause) {
			err = cause.Err
		}
		return nil, cli.Usage("--listen %s: %w; choose another port, or 0 for a free one", listen, err)
	}
	return listener, nil
}

// CheckLoopback refuses addresses that other machines could reach: nobody is asked who they are.
func CheckLoopback(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return errors.New("want an address and a port, such as 127.0.0.1:9999")
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return fmt.Errorf("port %q: want a number from 0 to 65535", port)
	}
	if ip := net.ParseIP(host); ip == nil || !ip.IsLoopback() {
		return errors.New("other machines could reach that: want a loopback address, 127.0.0.1 or [::1]")
	}
	return nil
}
